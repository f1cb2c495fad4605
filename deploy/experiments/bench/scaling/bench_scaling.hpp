#pragma once

#include <cstddef>
#include <vector>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

struct scaling_case {
  std::vector<std::size_t> members{1, 5, 20};
  std::size_t hidden = 1024;  ///< Units of the MLP 784-hidden-10.
  std::size_t batch = 1280;   ///< Of all members together.
  std::size_t local_steps = 10;
  std::size_t rounds = 3;
  std::size_t megabits_per_second = 1000;  ///< What each member can send.
  std::size_t latency_microseconds = 500;

  bool perceptron = true;
  /// Of the split transformer: any of "speed", "cores" and "memory".
  std::vector<std::string> groups{};
  std::size_t width = 256;  ///< 1024 is `gpt-large`; the vocabulary is in proportion.
  std::size_t tokens = 128;
  std::size_t micro_batches = 64;  ///< Of one example each, in all pipelines together.
};

/// For each number of members: the time of a round, the speed-up over one member, traffic, and
/// memory. The parameter `basis` is "measured", "simulated" or "estimated".
///
/// Throws: invalid_swarm where a number of members does not divide the batch.
void bench_scaling(const scaling_case& c, bench_sink& out);

/// The transformer's share of that. "cores" and "memory" start this program again.
void bench_split(const scaling_case& c, bench_sink& out);

}  // namespace starling::deploy
