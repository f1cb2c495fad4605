#pragma once

#include <span>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// Returns the exact epsilon that the steps would have at a sample rate of 1, for valid arguments.
/// That is an upper bound at any rate.
///
/// Paper: Balle and Wang, "Improving the Gaussian Mechanism for Differential Privacy", ICML 2018.
[[nodiscard]] double unsampled_epsilon(std::span<const gaussian_steps> history, double delta);

}  // namespace starling::optimizers
