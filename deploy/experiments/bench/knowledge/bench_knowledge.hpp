#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

struct knowledge_case {
  /// Empty: all groups whose inputs are given.
  std::vector<std::string> groups{};
  std::string data{};    ///< The folder of MNIST, for `search` and `tiers`.
  std::string model{};   ///< A sentence model, for `embed`.
  std::string beside{};  ///< The command of a `peer_libraries`; empty: no comparison.
  std::size_t vectors = 60'000;
  std::size_t queries = 1'000;
  std::size_t agents = 1'000;
  std::size_t writes = 500;
  std::size_t repetitions = 5;
};

inline std::vector<std::string> bench_knowledge_groups() {
  return {"search", "tiers", "embed", "merge", "converge", "sync"};
}
/// Throws: invalid_swarm if an input is missing or unreadable.
void bench_knowledge(const knowledge_case& c, bench_sink& out);

}  // namespace starling::deploy
