#pragma once

#include <algorithm>
#include <array>

#include "messages/types/random.hpp"
#include "optimizers/embedded/fixed_kernels.hpp"

/// Compares the fixed-point kernels with plain 64-bit arithmetic, on the host or on a board.
namespace starling::kernel_oracle {

using messages::q20;

/// Half of the values have a random magnitude. The others cause rounding ties and saturation, or
/// lie on either side of the limit of the fast path.
inline q20 draw(std::uint64_t& counter) {
  constexpr q20 half = messages::q20_one / 2, most = messages::q20_max;
  constexpr std::array<q20, 9> edges{0, 1, -1, half - 1, half, -half, -half - 1, most, -most - 1};
  const std::uint64_t bits = messages::mix(++counter);
  const auto choice = static_cast<std::uint32_t>(bits >> 40U);
  if (choice % 2 == 0) return edges[choice / 2 % edges.size()];
  return static_cast<q20>(bits) >> (4 + choice / 2 % 24);
}

/// Tries rows of 0 to 128 elements, at even and odd word addresses.
inline std::size_t count_mismatches(std::size_t trials) {
  std::uint64_t counter = 0;
  std::size_t mismatches = 0;
  std::array<q20, 130> row{}, inputs{};
  for (std::size_t trial = 0; trial < trials; ++trial) {
    for (q20& x : row) x = draw(counter);
    for (q20& x : inputs) x = draw(counter);
    const q20 factor = draw(counter);
    const std::size_t first = trial % 2, size = trial % 129;

    auto expected = row;
    std::int64_t sum = 0;
    for (std::size_t i = first; i < first + size; ++i) {
      sum += std::int64_t{row[i]} * inputs[i];
      const std::int64_t moved = row[i] + ((std::int64_t{factor} * inputs[i] + (1 << 19)) >> 20);
      expected[i] = static_cast<q20>(std::clamp<std::int64_t>(moved, -(1 << 27), (1 << 27) - 1));
    }

    const auto x = std::span(inputs).subspan(first, size);
    if (optimizers::fixed_kernels::dot(&row[first], x) != sum) ++mismatches;
    optimizers::fixed_kernels::add_scaled(&row[first], factor, x);
    if (row != expected) ++mismatches;
  }
  return mismatches;
}

}  // namespace starling::kernel_oracle
