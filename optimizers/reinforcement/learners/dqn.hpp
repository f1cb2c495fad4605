#pragma once

#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

namespace starling::optimizers {

/// Deep Q-learning with the Huber loss. The replay buffer and the target network are the node's
/// own.
///
/// Papers: Mnih et al., "Human-level control through deep reinforcement learning", Nature 2015;
///         van Hasselt et al., "Deep Reinforcement Learning with Double Q-learning", AAAI 2016.
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::dqn& how,
                                              reinforcement_task task);

}  // namespace starling::optimizers
