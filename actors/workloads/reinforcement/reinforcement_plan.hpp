#pragma once

#include "actors/core/plan/prepared.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

namespace starling::actors {

/// Plans a reinforcement learner for each node, and the evaluation of their policies.
/// Throws: invalid_swarm.
void add_reinforcement_learners(prepared& out, const plug_ins& own);

/// A learner that accepts the environments in which this policy can act.
strategy::options learner_for(const optimizers::policy& trained);

/// Plays the episodes on which a run with these options would be evaluated. Their strategy must be
/// `learner_for(*trained)`. Throws: invalid_swarm.
optimizers::policy_score evaluate_in_environment(const swarm_options& options, const plug_ins& own,
                                                 std::shared_ptr<const optimizers::policy> trained,
                                                 const messages::tensor& parameters);

}  // namespace starling::actors
