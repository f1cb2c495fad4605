#pragma once

#include "actors/core/plan/plug_ins.hpp"
#include "actors/split/split_inputs.hpp"

namespace starling::actors {

/// The transformer and the texts that the options name. It reads only the texts of the pipelines
/// whose stage 0 is among `nodes`. Throws: invalid_swarm.
std::shared_ptr<split_model> native_split_model(const swarm_options& options, const plug_ins& own,
                                                std::span<const messages::node_id> nodes);

/// Of one micro-batch. At stage 0, `forward` is the embedding, and `backward` all the rest.
struct stage_times {
  messages::duration forward{}, backward{};
  messages::duration step{};
  messages::duration pass{};  ///< What the first step of a round takes more than the others.
};

/// The medians of real steps on made-up examples.
stage_times time_stage(optimizers::stage_model& timed, bool has_ends, std::size_t examples,
                       std::size_t activations, std::size_t repetitions);

}  // namespace starling::actors
