#pragma once

#include <span>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// Returns an upper bound on the epsilon of all these steps together, at this delta.
///
/// It is the closed formula if no entry samples, and otherwise comes from the privacy loss
/// distribution, or from Rényi accounting where that is lower. It includes the error of the
/// discrete sampler. No steps give 0.
///
/// Errors: infinity, which is always a valid bound, for what `steps_problem` or `delta_problem`
///         rejects.
/// Cost:   a few milliseconds for usual settings.
[[nodiscard]] double epsilon_spent(std::span<const gaussian_steps> history, double delta);
[[nodiscard]] double epsilon_spent(const gaussian_steps& entry, double delta);

}  // namespace starling::optimizers
