#pragma once

#include <span>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// Returns the epsilon of Rényi accounting at the integer orders 2 to 256, for valid arguments.
///
/// Paper: Mironov et al., "Rényi Differential Privacy of the Sampled Gaussian Mechanism", 2019;
///        the conversion is from Canonne et al., "The Discrete Gaussian for Differential
///        Privacy", NeurIPS 2020.
[[nodiscard]] double renyi_epsilon(std::span<const gaussian_steps> history, double delta);

}  // namespace starling::optimizers
