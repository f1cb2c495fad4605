#pragma once

#include <memory>

#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

// Learners with a table of action values and ε-greedy exploration, as in Sutton and Barto,
// "Reinforcement Learning: An Introduction", 2018. All need discrete states and actions.

namespace starling::optimizers {

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::q_learning& how,
                                              reinforcement_task task);
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::sarsa& how,
                                              reinforcement_task task);
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::double_q& how,
                                              reinforcement_task task);
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::monte_carlo& how,
                                              reinforcement_task task);
std::unique_ptr<strategy> make_policy_learner(const starling::strategy::td_lambda& how,
                                              reinforcement_task task);

}  // namespace starling::optimizers
