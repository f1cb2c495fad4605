#pragma once

#include <span>
#include <vector>

#include "optimizers/privacy/accounting/loss_distribution.hpp"

namespace starling::optimizers {

/// Chernoff bounds on the finite part of the total loss L of a composition.
///
/// A tilt t weights each loss l by exp(t l); it is 0 or a result of `tilt_towards`.
class loss_tails {
 public:
  loss_tails(std::span<const loss_distribution> parts, double spacing);

  /// Returns a loss that L exceeds with at most this probability. With a tilt it is an estimate.
  [[nodiscard]] double upper(double probability, double tilt = 0) const;
  /// Returns a loss that L falls below with at most this probability.
  [[nodiscard]] double lower(double probability) const;
  /// Returns a tilt that moves the bulk of L most of the way to `upper(probability)`.
  [[nodiscard]] double tilt_towards(double probability) const;

 private:
  /// Upper bounds on ln E[exp(order L)] and ln E[exp(-order L)].
  struct moment {
    double order = 0;
    double rising = 0;
    double falling = 0;
  };

  std::vector<moment> moments_;  ///< By rising order.
};

}  // namespace starling::optimizers
