#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "optimizers/strategy.hpp"

namespace starling::actors {

/// Member privacy with secure aggregation. A member clips its update before it masks it, so the
/// root, which sees only the sums of buckets, knows how much noise hides each member.
struct clipped_sums {
  double clip = 1;
  std::size_t bucket_size = 1;  ///< Of the largest bucket.
  double spacing = 0;           ///< Of the grid to which the root rounds each sum.

  /// The change that the integer 1 stands for. Honest sums take half of the 32-bit range.
  [[nodiscard]] double unit() const { return clip * static_cast<double>(bucket_size) * 0x1p-30; }

  /// A member's side: its change as integers, so much shorter than `clip` that no later rounding
  /// can exceed it. A change that is not finite gives zeros.
  /// Errors: throws std::runtime_error where that margin would be more than half of `clip`.
  [[nodiscard]] std::vector<std::int32_t> words(std::span<const float> update,
                                                std::span<const float> origin) const;

  /// The root's side: the sum of `count` changes, from one coordinate of their mean.
  ///
  /// A dishonest member could push the sum to where it wraps, which would magnify the change of a
  /// bucket mate. So the outer half of the range is folded back, which keeps near sums near.
  [[nodiscard]] double sum_from(double mean, std::uint64_t count) const;
};

/// Gives the proposals of `inner` their `clipped_sums::words`.
[[nodiscard]] std::unique_ptr<optimizers::strategy> with_clipped_words(
    std::unique_ptr<optimizers::strategy> inner, const clipped_sums& how);

}  // namespace starling::actors
