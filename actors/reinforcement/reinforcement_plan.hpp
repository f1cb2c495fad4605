#pragma once

#include "actors/plan/prepared.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

namespace starling::actors {

/// Plans a reinforcement learner for each node, and the evaluation of their policies.
/// Throws: invalid_swarm.
void add_reinforcement_learners(prepared& out, const plug_ins& own);

/// Evaluates the policy that `own.start` gives, on the episodes that a run would use.
/// The options must name a reinforcement learner. Throws: invalid_swarm.
optimizers::policy_score evaluate_start_policy(const swarm_options& options, const plug_ins& own);

}  // namespace starling::actors
