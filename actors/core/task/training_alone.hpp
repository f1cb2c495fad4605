#pragma once

#include "actors/core/plan/plan.hpp"
#include "actors/core/task/personal_models.hpp"

namespace starling::actors {

// `evaluation.alone`: what each node reaches by itself, in as many rounds as the swarm has had.

/// For the library's learners. `nodes.models` is not read.
void plan_training_alone(plan& run, personal_models nodes, const strategy::gradient& how,
                         const messages::tensor& start);

/// For clients. `make` returns an untrained `external_member`.
void plan_training_alone(plan& run, optimizers::strategy_factory make);

}  // namespace starling::actors
