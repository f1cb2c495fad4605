#pragma once

#include <memory>

#include "optimizers/core/gradient/gradient_learner.hpp"

// Local steps that stay on course; docs/reference/federated/local-steps.md has the equations.

namespace starling::optimizers {

/// What members of SCAFFOLD and FedDyn have in common.
struct variate_options {
  /// Shape: 2 d, as all that they propose and adopt: the model, then the swarm's variate. That is
  /// in the unit of an update, so one rule judges both.
  messages::tensor start;
  float drawn = 1;  ///< The share of the members that works in a round.
};

/// The model and a variate of zeros.
messages::tensor with_variate(const messages::tensor& model);

/// Memory: 2 d floats, once it has worked.
/// Paper:  Karimireddy et al., "SCAFFOLD", ICML 2020, option II.
std::unique_ptr<strategy> make_scaffold(const starling::strategy::sgd& how, learning_task task,
                                        const learner_options& options, variate_options shared);

/// `how.mu` is α. Memory: the same.
/// Paper: Acar et al., "Federated learning based on dynamic regularization", ICLR 2021.
std::unique_ptr<strategy> make_feddyn(const starling::strategy::fedprox& how, learning_task task,
                                      const learner_options& options, variate_options shared);

/// Its update is scaled as if it had taken `how.work.local_steps` steps.
/// Paper: Wang et al., "Tackling the objective inconsistency problem", NeurIPS 2020.
std::unique_ptr<strategy> make_fednova(const starling::strategy::sgd& how,
                                       const learning_task& task, const learner_options& options);

}  // namespace starling::optimizers
