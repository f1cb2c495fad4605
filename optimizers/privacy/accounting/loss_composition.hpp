#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "optimizers/privacy/accounting/loss_distribution.hpp"

namespace starling::optimizers {

/// The grid points on which a composition is computed.
struct loss_window {
  double spacing = 0;
  std::int64_t first = 0;
  std::size_t size = 0;  ///< A power of two, at least 4.
  /// The transform works on masses times exp(tilt * loss). That lifts the upper tail, which decides
  /// a small delta, above the rounding errors.
  double tilt = 0;
};

struct composed_epsilon {
  double epsilon = 0;         ///< Infinity if the window does not suffice.
  double rounding_share = 0;  ///< The fraction of delta that pays for rounding errors.
};

/// Returns an epsilon at which the losses of all steps together, up to the window's end, cause at
/// most `delta`. The caller pays for larger and infinite losses. Mass outside the window wraps
/// around into it, which can only raise epsilon.
///
/// Cost:  one transform of the window's size for each part, and one more.
/// Paper: Koskela et al., "Computing Tight Differential Privacy Guarantees Using FFT", 2020.
[[nodiscard]] composed_epsilon compose_losses(std::span<const loss_distribution> parts,
                                              const loss_window& window, double delta);

}  // namespace starling::optimizers
