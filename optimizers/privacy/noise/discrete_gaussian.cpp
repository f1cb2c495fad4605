#include "optimizers/privacy/noise/discrete_gaussian.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "optimizers/privacy/noise/gaussian_table.hpp"

namespace starling::optimizers {
namespace {

/// Half of the table's standard deviation: one term then fills the gaps between the multiples of
/// the next to within 1e-33 of each probability.
constexpr std::int32_t gaussian_term_ratio = 200;
constexpr std::size_t gaussian_piece = 2048;

template <std::size_t Terms>
void sample_gaussian_terms(messages::key_stream& stream, std::span<std::int32_t> out) {
  const gaussian_table& table = shared_gaussian_table();
  std::array<std::uint32_t, Terms * gaussian_piece> words{};
  while (!out.empty()) {
    const std::size_t count = std::min(out.size(), gaussian_piece);
    stream.fill(std::span(words).first(Terms * count));
    for (std::size_t i = 0; i < count; ++i) {
      std::int32_t sum = 0;
      for (std::size_t term = 0; term < Terms; ++term) {
        const std::uint32_t symbol = table.symbol_of(words[Terms * i + term]);
        auto value = static_cast<std::int32_t>(symbol - gaussian_table::zero);
        if (symbol == gaussian_table::escape) [[unlikely]] {
          value = sample_gaussian_remainder(stream);
        }
        sum = sum * gaussian_term_ratio + value;
      }
      out[i] = sum;
    }
    out = out.subspan(count);
  }
}

}  // namespace

void sample_discrete_gaussian(messages::key_stream& stream, std::span<std::int32_t> out,
                              noise_width width) {
  if (width == noise_width::standard) {
    sample_gaussian_terms<2>(stream, out);
  } else {
    sample_gaussian_terms<3>(stream, out);
  }
}

std::int32_t sample_gaussian_remainder(messages::key_stream& stream) {
  const auto& cumulative = shared_gaussian_table().remainders;
  long_fixed uniform{};
  do {
    stream.fill(uniform);
    uniform[0] %= std::bit_ceil(cumulative.back()[0] + 1);
  } while (uniform >= cumulative.back());
  const auto magnitude = static_cast<std::int32_t>(
      std::upper_bound(cumulative.begin(), cumulative.end(), uniform) - cumulative.begin());
  return stream.next_u64() % 2 == 0 ? magnitude : -magnitude;
}

}  // namespace starling::optimizers
