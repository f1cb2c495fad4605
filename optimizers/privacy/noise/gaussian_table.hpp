#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace starling::optimizers {

/// An unsigned number: a 32-bit integer part, then 416 fractional bits, most significant first.
using long_fixed = std::array<std::uint32_t, 14>;

/// The discrete Gaussian of standard deviation 400, within 2^-350 in total variation distance.
///
/// Each probability is a multiple of 2^-32 plus a remainder. An alias table samples the multiples
/// exactly from one 32-bit word. All remainders together are one more symbol, `escape`, which
/// comes about once in two million samples and is resolved in `remainders`.
struct gaussian_table {
  static constexpr std::uint32_t deviation = 400;
  static constexpr std::uint32_t magnitude_max = 24 * deviation;
  static constexpr unsigned symbol_bits = 13;
  static constexpr std::uint32_t symbols = 1U << symbol_bits;
  static constexpr std::uint32_t escape = 0;
  static constexpr std::uint32_t zero = symbols / 2;  ///< Symbol s stands for s - zero.

  /// For each symbol, a threshold in the high 19 bits and its alias in the low 13.
  std::array<std::uint32_t, symbols> columns{};
  /// Element m is the sum of the remainders of -m to m, times 2^32.
  std::vector<long_fixed> remainders;

  /// Returns the symbol that a uniform word selects.
  [[nodiscard]] std::uint32_t symbol_of(std::uint32_t word) const {
    const std::uint32_t column = columns[word % symbols];
    // A mask, because a branch on a random bit is mispredicted half of the time.
    const std::uint32_t keep = 0U - static_cast<std::uint32_t>((word | (symbols - 1)) < column);
    return (column ^ ((column ^ word) & keep)) % symbols;
  }
};

/// Returns the table. The first call builds it, without floating-point arithmetic, so that it is
/// the same on every machine.
const gaussian_table& shared_gaussian_table();

}  // namespace starling::optimizers
