#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace starling::aggregation {

/// The largest magnitude that each of `members` integers may have if their sum must fit 32 bits.
[[nodiscard]] std::int32_t summand_max(std::size_t members);

/// Converts between real numbers and the integers of a secure sum.
class fixed_point_scale {
 public:
  /// The finest power-of-two scale at which the sum of `members` numbers within ±`bound` cannot
  /// wrap; none unless 1e-20 <= `bound` <= 1e20 and 1 <= `members` <= `bucket_size_max`.
  static std::optional<fixed_point_scale> for_sum(std::size_t members, double bound);

  /// The integer that stands for 1.
  [[nodiscard]] double factor() const { return factor_; }

  /// Limits each value to ±`bound` and rounds it to the nearest integer step; NaN counts as 0.
  /// Returns how many values were out of bounds or NaN. Both spans have the same size.
  std::size_t quantise(std::span<const float> values, std::span<std::int32_t> out) const;
  /// Writes sum / (factor · count): the mean of `count` inputs. Both spans have the same size.
  void mean(std::span<const std::int32_t> sum, std::size_t count, std::span<float> out) const;

 private:
  fixed_point_scale(double factor, float bound) : factor_(factor), bound_(bound) {}

  double factor_;
  float bound_;
};

}  // namespace starling::aggregation
