#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "messages/security/stream/key_stream.hpp"
#include "messages/types/result.hpp"
#include "optimizers/privacy/noise/discrete_gaussian.hpp"

// The Gaussian mechanism in integers: a clipped sum is rounded to a grid and gets discrete noise,
// because the low bits of floating-point noise reveal the value that it was added to.

namespace starling::optimizers {

struct noise_options {
  double noise = 1;           ///< The noise multiplier: standard deviation divided by `clip`.
  double clip = 1;            ///< The L2 sensitivity that the accountant assumes.
  std::size_t dimension = 0;  ///< Numbers in the sum.
};

struct noise_grid {
  double spacing = 0;  ///< The value of one integer unit.
  /// The norm to which the caller must clip. It is `clip` less spacing * sqrt(dimension), the most
  /// that rounding can add to the distance between two sums.
  double clip = 0;
  noise_width width = noise_width::standard;
};

/// Returns the grid on which one party adds all the noise.
///
/// Errors: a sentence, if a value is not positive and finite, or rounding would take more than
///         half of `clip`.
messages::result<noise_grid, std::string> plan_local_noise(const noise_options& options);

/// Returns the grid on which each member adds 1 / `shares` of the variance, so that any `shares`
/// members together add all of it. The width is always standard.
///
/// Errors: as above.
/// Paper:  Kairouz et al., "The Distributed Discrete Gaussian Mechanism", ICML 2021.
messages::result<noise_grid, std::string> plan_shared_noise(const noise_options& options,
                                                            std::size_t shares);

/// Replaces each x of a clipped sum by (round(x / spacing) + noise) * spacing * `scale`.
/// `scale` must be public, such as 1 / expected batch size. A NaN counts as zero.
void add_noise(const noise_grid& grid, messages::key_stream& stream, std::span<float> sum,
               double scale = 1);

/// Writes round(x / spacing) + noise modulo 2^32 for each x; both spans have the same size.
/// A sum of such words, read as a signed integer and multiplied by `spacing`, is the noisy sum.
void add_noise_to_words(const noise_grid& grid, messages::key_stream& stream,
                        std::span<const float> sum, std::span<std::uint32_t> words);

/// Returns the largest magnitude of a coordinate that the clipped sums of `members` members may
/// add up to before their words can wrap, with room for ten standard deviations of their noise.
/// Wrapping harms accuracy, not privacy.
[[nodiscard]] double unwrapped_sum_max(const noise_grid& grid, std::size_t members);

}  // namespace starling::optimizers
