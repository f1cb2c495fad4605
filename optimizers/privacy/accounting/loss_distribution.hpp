#pragma once

#include <cstdint>
#include <vector>

#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {

/// The distribution of one step's privacy loss on a grid, and how often the step is repeated.
struct loss_distribution {
  std::int64_t first = 0;  ///< `masses[i]` is the probability of the loss (first + i) * spacing.
  std::vector<double> masses;
  double infinite = 0;  ///< The probability of a loss above the grid.
  std::uint64_t steps = 0;
};

/// The two directions of the neighbouring relation, which compose separately.
struct loss_directions {
  loss_distribution removal;
  loss_distribution addition;
};

/// Where one step's loss lies when an example is removed; for an added one, negate it.
struct loss_extent {
  double low = 0;
  double high = 0;
  double deviation = 0;  ///< An estimate of the standard deviation, for the choice of a grid.
};

/// Returns the losses that are exceeded with a probability of at most `tail` on each side.
[[nodiscard]] loss_extent extent_of_loss(const gaussian_steps& entry, double tail);

/// Returns distributions whose delta is at least the true one at every epsilon, also after
/// composition. The mass between two grid points is split between them so that delta is exact at
/// the points.
///
/// Cost:  O((high - low) / spacing).
/// Paper: Doroshenko et al., "Connect the Dots: Tighter Discrete Approximations of Privacy Loss
///        Distributions", PETS 2022.
[[nodiscard]] loss_directions discretise_loss(const gaussian_steps& entry,
                                              const loss_extent& extent, double spacing);

}  // namespace starling::optimizers
