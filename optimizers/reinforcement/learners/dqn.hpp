#pragma once

#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

namespace starling::optimizers {

/// Deep Q-learning. The replay buffer and the target network are the node's own. The loss is the
/// squared error: the Huber loss takes rare final states for outliers, and diverges on CartPole.
///
/// Papers: Mnih et al., "Human-level control through deep reinforcement learning", Nature 2015;
///         van Hasselt et al., "Deep Reinforcement Learning with Double Q-learning", AAAI 2016.
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::dqn& how,
                                              reinforcement_task task);

}  // namespace starling::optimizers
