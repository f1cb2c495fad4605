#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

// The integers of a secure sum that carries weights. Each number has a low and a high word, so that
// no bound on the weights need be known. See docs/protocols/secure-aggregation.md.

namespace starling::actors {

/// The nearest number with two significant decimal digits.
[[nodiscard]] std::uint64_t rounded_weight(std::uint64_t examples);

/// Two for each parameter, and two for the weight.
[[nodiscard]] constexpr std::size_t weighted_word_count(std::size_t parameters) {
  return 2 * parameters + 2;
}

class weighted_words {
 public:
  struct encoded {
    std::vector<std::int32_t> words;
    std::size_t clipped = 0;  ///< Values that two words cannot hold.
    bool is_coarse = false;   ///< Rounding has changed the update by a tenth of its length.
  };

  /// `members`: of the largest bucket. `unit`: the weighted change that the integer 1 stands for.
  weighted_words(std::size_t members, double unit);

  /// Encodes `weight` times the change from `base` to `model`, and the weight.
  [[nodiscard]] encoded encode(std::span<const float> base, std::span<const float> model,
                               std::uint64_t weight) const;
  /// Of the members whose words add up to `sum`. It is 0 if false words have made it negative.
  [[nodiscard]] std::uint64_t total_weight(std::span<const std::int32_t> sum) const;
  /// Writes `base` plus the weighted mean of the changes.
  void decode(std::span<const float> base, std::span<const std::int32_t> sum,
              std::span<float> model) const;

 private:
  [[nodiscard]] std::int64_t value_at(std::span<const std::int32_t> words, std::size_t i) const;

  double unit_;
  std::int64_t word_max_;
  int low_bits_;
};

}  // namespace starling::actors
