#pragma once

#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

// On-policy learners with an actor and a critic, for discrete or continuous actions.

namespace starling::optimizers {

/// One gradient step after each `batch` environment steps.
/// Paper: Mnih et al., "Asynchronous Methods for Deep Reinforcement Learning", ICML 2016.
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::actor_critic& how,
                                              reinforcement_task task);

/// One rollout in each round, and `epochs` passes over it.
/// Paper: Schulman et al., "Proximal Policy Optimization Algorithms", 2017.
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::ppo& how,
                                              reinforcement_task task);

}  // namespace starling::optimizers
