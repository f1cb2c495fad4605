#pragma once

#include "actors/split/native_model_driver.hpp"

namespace starling::deploy {

struct measured_stages {
  optimizers::model_profile model;
  actors::stage_times block, ends;
};

/// Times real stages of the swarm's model on the calling thread.
measured_stages measure_stages(const swarm_options& options);

/// A round of one step on one node, with these times.
double unsplit_seconds(const measured_stages& times, std::size_t micro_batches);

struct simulated_round {
  double seconds = 0;
  std::vector<std::size_t> cut;
};

/// Places the blocks, and runs the real actors on virtual time. Their computations only take the
/// measured times; those of `slow_part` twice as long.
simulated_round simulate_round(swarm_options options, const measured_stages& times,
                               std::optional<std::size_t> slow_part = {});

}  // namespace starling::deploy
