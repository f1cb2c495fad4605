#pragma once

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"

// What a pretrained model or a given tokenizer changes in a swarm. All throw invalid_swarm.

namespace starling::actors {

/// How many sites may lie about their data without harm.
std::size_t doubted_claims(const swarm_options& o);

/// Returns `o.model`, with a pretrained one as the network that it is.
model::options model_options_of(const swarm_options& o);

/// Returns `o.data`, with the tokenizer of a pretrained model, once it is known to be readable.
dataset::options data_options_of(const swarm_options& o);

/// Returns the parameters that all nodes begin with: the program's, a pretrained model's, or those
/// drawn from the seed.
messages::tensor start_parameters(const swarm_options& o, const plug_ins& own,
                                  const optimizers::model& learned);

}  // namespace starling::actors
