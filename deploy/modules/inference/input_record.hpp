#pragma once

#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"

namespace starling::deploy {

/// The factors with which a run has read its tables. `host`: empty unless it is one of several.
optimizers::unit_factors unit_factors_of(const swarm_options& options,
                                         const optimizers::dataset& train, const std::string& host);

}  // namespace starling::deploy
