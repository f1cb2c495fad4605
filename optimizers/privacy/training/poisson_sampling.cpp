#include "optimizers/privacy/training/poisson_sampling.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <span>

namespace starling::optimizers {

/// A row is sampled if a uniform 64-bit number is below the threshold. Its first byte decides that
/// in 255 of 256 cases, so the other bits are drawn only for a tie.
void sample_poisson(messages::key_stream& stream, std::size_t rows, double rate,
                    std::vector<std::uint32_t>& positions) {
  if (rate >= 1) {
    positions.resize(rows);
    std::iota(positions.begin(), positions.end(), std::uint32_t{0});
    return;
  }
  positions.clear();
  const auto threshold = static_cast<std::uint64_t>(std::ldexp(rate, 64));
  const auto first_byte = static_cast<std::byte>(threshold >> 56U);
  const std::uint64_t other_bits = threshold & (~std::uint64_t{0} >> 8U);
  std::array<std::byte, 16'384> bytes{};
  for (std::size_t first = 0; first < rows; first += bytes.size()) {
    const std::size_t count = std::min(bytes.size(), rows - first);
    stream.fill(std::span(bytes).first(count));
    for (std::size_t i = 0; i < count; ++i) {
      if (bytes[i] > first_byte) continue;
      if (bytes[i] == first_byte && stream.next_u64() >> 8U >= other_bits) continue;
      positions.push_back(static_cast<std::uint32_t>(first + i));
    }
  }
}

}  // namespace starling::optimizers
