#pragma once

#include <string>
#include <vector>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

struct reinforcement_case {
  std::vector<std::string> groups{};  ///< Of speed, solve, fleet and grid; none: all.
  std::size_t seeds = 5;
  std::string beside{};  ///< See tests/benchmarks/reinforcement/peer.py.
};

/// Every case is a whole run of a swarm, on one thread, with the seeds 1, 2 and so on.
void bench_reinforcement(const reinforcement_case& c, bench_sink& out);

}  // namespace starling::deploy
