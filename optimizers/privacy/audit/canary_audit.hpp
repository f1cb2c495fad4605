#pragma once

#include <cstddef>
#include <cstdint>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/privacy/audit/audit_bound.hpp"
#include "optimizers/private_options.hpp"

namespace starling::optimizers {

struct canary_audit_options {
  std::uint64_t rounds = 1;
  std::size_t canaries = 10'000;  ///< Fewer if the model has fewer parameters.
  double delta = 1e-5;
  double confidence = 0.95;
  std::uint64_t seed = 0;  ///< Decides which canaries are included, and their signs.
};

struct canary_audit_result {
  canary_guesses outcome;
  double epsilon_lower_bound = 0;
};

/// Trains one private learner alone, with a random half of the canaries among its rows, and guesses
/// from its proposals which they were: for the highest and the lowest 2.5 % of the scores.
///
/// Canaries are sampled, clipped and hidden by the same code as real rows. Each has ten times the
/// clipping norm, at one of the parameters that the real rows move least.
/// Memory: a copy of the rows.
/// Errors: throws std::invalid_argument where `check_private_training` rejects the settings.
[[nodiscard]] canary_audit_result run_canary_audit(const starling::strategy::gradient& how,
                                                   learning_task task, private_options privacy,
                                                   const canary_audit_options& options);

}  // namespace starling::optimizers
