#include "optimizers/privacy/noise/gaussian_mechanism.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "messages/assertion.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::optimizers {
namespace {

/// Local noise changes to the finer grid when rounding would take more than this of the norm.
constexpr double rounding_loss_usual = 0.02;
constexpr double rounding_loss_max = 0.5;
constexpr std::size_t mechanism_piece = 2048;

/// Adding this to a double below 2^51 rounds it to an integer, which is then in its low bits.
constexpr double rounding_shift = 0x1.8p52;

/// Rounds numbers to a grid, clamped to 2^50 units. Clamping never moves two values further apart.
class grid_rounding {
 public:
  explicit grid_rounding(double spacing)
      : inverse_(1 / spacing),
        magnitude_max_(std::bit_cast<std::int32_t>(static_cast<float>(
            std::min<double>(0x1p50 * spacing, std::numeric_limits<float>::max())))) {}

  /// Returns `rounding_shift` + round(x / spacing). It compares bits, because comparisons of floats
  /// would keep the caller's loop from vectorising.
  [[nodiscard]] double shifted(float x) const {
    constexpr std::int32_t magnitude_bits = 0x7fffffff;
    constexpr std::int32_t infinity_bits = 0x7f800000;
    const auto bits = std::bit_cast<std::int32_t>(x);
    const std::int32_t magnitude = bits & magnitude_bits;
    const std::int32_t unless_nan = -static_cast<std::int32_t>(magnitude <= infinity_bits);
    const std::int32_t clamped = std::min(magnitude & unless_nan, magnitude_max_);
    return std::bit_cast<float>(clamped | (bits & ~magnitude_bits)) * inverse_ + rounding_shift;
  }

 private:
  double inverse_;
  std::int32_t magnitude_max_;
};

messages::result<noise_grid, std::string> plan_noise_grid(const noise_options& options,
                                                          std::size_t shares, noise_width width) {
  if (auto problem = steps_problem({.noise = options.noise}); !problem.empty()) {
    return messages::failure{std::move(problem)};
  }
  if (shares == 0) return messages::failure{std::string("shared noise needs at least one share")};
  const double deviation = nominal_deviation(width) * std::sqrt(static_cast<double>(shares));
  const double spacing = options.noise * options.clip / deviation;
  if (!(options.clip > 0) || !std::isnormal(spacing)) {
    return messages::failure{"clip: expected a positive number of ordinary size, found " +
                             exact_text(options.clip)};
  }
  const double root = std::sqrt(static_cast<double>(options.dimension));
  if (spacing * root > rounding_loss_max * options.clip) {
    return messages::failure{
        "a noise multiplier of " + exact_text(options.noise) + " is too large for " +
        messages::grouped(options.dimension) +
        " parameters: rounding would take more than half of the clipping norm; the maximum is " +
        messages::fixed(std::floor(100 * rounding_loss_max * deviation / root) / 100, 2)};
  }
  return noise_grid{.spacing = spacing, .clip = options.clip - spacing * root, .width = width};
}

}  // namespace

messages::result<noise_grid, std::string> plan_local_noise(const noise_options& options) {
  auto grid = plan_noise_grid(options, 1, noise_width::standard);
  if (grid && grid->clip >= (1 - rounding_loss_usual) * options.clip) return grid;
  return plan_noise_grid(options, 1, noise_width::wide);
}

messages::result<noise_grid, std::string> plan_shared_noise(const noise_options& options,
                                                            std::size_t shares) {
  return plan_noise_grid(options, shares, noise_width::standard);
}

void add_noise(const noise_grid& grid, messages::key_stream& stream, std::span<float> sum,
               double scale) {
  const grid_rounding rounding(grid.spacing);
  const double unit = grid.spacing * scale;
  std::array<std::int32_t, mechanism_piece> noise{};
  while (!sum.empty()) {
    const std::size_t count = std::min(sum.size(), noise.size());
    sample_discrete_gaussian(stream, std::span(noise).first(count), grid.width);
    for (std::size_t i = 0; i < count; ++i) {
      // Both terms are integers below 2^53, so the sum is exact and all later rounding is
      // post-processing.
      const double noisy = (rounding.shifted(sum[i]) - rounding_shift) + noise[i];
      sum[i] = static_cast<float>(noisy * unit);
    }
    sum = sum.subspan(count);
  }
}

void add_noise_to_words(const noise_grid& grid, messages::key_stream& stream,
                        std::span<const float> sum, std::span<std::uint32_t> words) {
  STARLING_ASSERT(sum.size() == words.size(), "the sum and its words differ in size");
  const grid_rounding rounding(grid.spacing);
  std::array<std::int32_t, mechanism_piece> noise{};
  for (std::size_t start = 0; start < sum.size(); start += noise.size()) {
    const std::size_t count = std::min(sum.size() - start, noise.size());
    sample_discrete_gaussian(stream, std::span(noise).first(count), grid.width);
    for (std::size_t i = 0; i < count; ++i) {
      const auto bits = std::bit_cast<std::uint64_t>(rounding.shifted(sum[start + i]));
      words[start + i] = static_cast<std::uint32_t>(bits) + static_cast<std::uint32_t>(noise[i]);
    }
  }
}

double unwrapped_sum_max(const noise_grid& grid, std::size_t members) {
  const auto count = static_cast<double>(members);
  const double noise = 10 * nominal_deviation(grid.width) * std::sqrt(count);
  return std::max(0.0, 0x1p31 - 1 - noise - count / 2) * grid.spacing;
}

}  // namespace starling::optimizers
