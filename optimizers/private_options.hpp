#pragma once

#include <array>
#include <cstddef>
#include <functional>

#include "messages/types/strong.hpp"

namespace starling::optimizers {

/// The settings of DP-SGD at one node. Everything but `key` is public.
struct private_options {
  double clip = 1;  ///< The L2 norm to which each example's gradient is clipped.
  /// The standard deviation of the noise, in units of `clip`: what the accountant is given.
  double noise_multiplier = 1;
  double sample_rate = 0.01;  ///< The probability that a row is in a step's batch, in (0, 1].
  /// The declared number of rows. Sums are divided by `sample_rate` times this.
  messages::sample_count samples{};
  /// The share of the noise variance that this node adds, in (0, 1]. Below 1 the guarantee holds
  /// only for a secure sum of `proposal::exact` over at least 1 / `variance_share` honest nodes.
  double variance_share = 1;
  /// Decides batches, dropout and noise. It must be secret, and fresh for every learner that is
  /// made, also after a restart. It is never stored.
  std::array<std::byte, 32> key{};
  /// Records that many steps in the ledger, before they are computed. False: the budget does not
  /// cover them, and the learner withholds its proposal. Empty: steps are not recorded.
  std::function<bool(std::size_t steps)> charge{};

  [[nodiscard]] double expected_batch() const {
    return sample_rate * static_cast<double>(samples.value);
  }
};

}  // namespace starling::optimizers
