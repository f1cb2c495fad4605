#pragma once

#include <span>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

struct pld_bound {
  double epsilon = 0;     ///< Infinity where the method does not apply.
  bool is_tight = false;  ///< False if limits on the grid or rounding errors have loosened it.
};

/// Returns an upper bound on epsilon from the privacy loss distribution, for valid arguments and
/// at least one step in each entry.
///
/// Cost: at most 2^20 grid points, and fewer with more than four entries.
[[nodiscard]] pld_bound pld_epsilon(std::span<const gaussian_steps> history, double delta);

}  // namespace starling::optimizers
