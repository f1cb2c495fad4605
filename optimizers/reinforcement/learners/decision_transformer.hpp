#pragma once

#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

namespace starling::optimizers {

/// Learns the action of each logged step from the steps before it and the return that followed.
/// A step is one token here, not three as in the paper. Without given episodes it logs its own, by
/// sampling from its policy at the target return, and keeps the best.
///
/// Paper: Chen et al., "Decision Transformer: Reinforcement Learning via Sequence Modeling",
///        NeurIPS 2021.
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::decision_transformer& how,
                                              reinforcement_task task);

}  // namespace starling::optimizers
