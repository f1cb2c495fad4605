#pragma once

#include <cstddef>

namespace starling::optimizers {

/// The outcome of guessing which canaries were in the training data.
struct canary_guesses {
  std::size_t canaries = 0;  ///< Each was included with probability 1/2.
  std::size_t guesses = 0;   ///< At most `canaries`.
  std::size_t correct = 0;   ///< At most `guesses`.
};

/// Returns the largest ε for which the guesses refute (ε, `delta`)-differential privacy at the
/// given confidence, in (0, 1); 0 if they refute nothing.
///
/// Paper: Steinke, Nasr and Jagielski, "Privacy Auditing with One (1) Training Run", NeurIPS 2023.
[[nodiscard]] double audited_epsilon(const canary_guesses& outcome, double delta,
                                     double confidence);

}  // namespace starling::optimizers
