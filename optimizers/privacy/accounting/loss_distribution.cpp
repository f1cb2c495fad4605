#include "optimizers/privacy/accounting/loss_distribution.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>
#include <numbers>

// In units of the noise, a step's output is N(0, 1) without the example, and the mixture
// (1 - q) N(0, 1) + q N(mu, 1) with it, where mu = 1 / noise. The loss of an output x is the
// logarithm of the ratio of these densities, which rises with x.

namespace starling::optimizers {
namespace {

double loss_of_output(const gaussian_steps& entry, double x) {
  const double q = entry.sample_rate;
  const double t = (x - 0.5 / entry.noise) / entry.noise;
  if (q == 1) return t;
  if (t < 30) return std::log1p(q * std::expm1(t));
  const double in = std::log(q) + t;
  const double out = std::log1p(-q);
  return std::max(in, out) + std::log1p(std::exp(-std::abs(in - out)));
}

/// The inverse; minus infinity for a loss that no output has.
double output_of_loss(const gaussian_steps& entry, double loss) {
  const double q = entry.sample_rate;
  double t = loss;
  if (q < 1 && loss > 1) {
    t = loss + std::log1p((q - 1) * std::exp(-loss)) - std::log(q);
  } else if (q < 1) {
    const double excess = std::expm1(loss) / q;
    if (excess <= -1) return -std::numeric_limits<double>::infinity();
    t = std::log1p(excess);
  }
  return t * entry.noise + 0.5 / entry.noise;
}

/// A point of the standard normal distribution with its smaller tail, which keeps its precision.
struct normal_point {
  explicit normal_point(double x)
      : is_negative(x < 0), tail(0.5 * std::erfc(std::abs(x) / std::numbers::sqrt2)) {}

  [[nodiscard]] double below() const { return is_negative ? tail : 1 - tail; }
  [[nodiscard]] double above() const { return is_negative ? 1 - tail : tail; }
  [[nodiscard]] double mass_up_to(const normal_point& end) const {
    return std::max(0.0, end.is_negative ? end.tail - tail : above() - end.tail);
  }

  bool is_negative;
  double tail;
};

/// Adds the mass `p` of the losses from `loss` to `loss` + spacing to the points `index` and
/// `index` + 1. `other` is the mass of the same outputs under the neighbouring data set, which the
/// split preserves too. If it has underflowed, all of `p` is rounded up.
void split_loss_mass(std::vector<double>& masses, std::size_t index, double p, double other,
                     double loss, double gap) {
  const double matched = other < 1e-300 || loss > 700 ? 0 : other * std::exp(loss);
  const double upper = std::clamp((p - matched) / gap, 0.0, p);
  masses[index] += p - upper;
  masses[index + 1] += upper;
}

}  // namespace

loss_extent extent_of_loss(const gaussian_steps& entry, double tail) {
  const double mu = 1 / entry.noise;
  const double reach = std::sqrt(-2 * std::log(tail));
  double mean = 0;
  double square = 0;
  for (int i = -32; i <= 32; ++i) {
    const double x = i / 4.0;
    const double weight = std::exp(-x * x / 2) / (4 * std::sqrt(2 * std::numbers::pi));
    const double without = loss_of_output(entry, x);
    const double with = loss_of_output(entry, x + mu);
    mean += weight * ((1 - entry.sample_rate) * without + entry.sample_rate * with);
    square +=
        weight * ((1 - entry.sample_rate) * without * without + entry.sample_rate * with * with);
  }
  return {.low = loss_of_output(entry, -reach),
          .high = loss_of_output(entry, mu + reach),
          .deviation = std::sqrt(std::max(0.0, square - mean * mean))};
}

loss_directions discretise_loss(const gaussian_steps& entry, const loss_extent& extent,
                                double spacing) {
  // One point more on each side, in case an end of the extent was rounded onto the grid.
  const auto first = static_cast<std::int64_t>(std::floor(extent.low / spacing)) - 1;
  const auto last = static_cast<std::int64_t>(std::ceil(extent.high / spacing)) + 1;
  const auto intervals = static_cast<std::size_t>(last - first);
  const std::vector<double> zeros(intervals + 1);
  loss_directions both{.removal = {.first = first, .masses = zeros, .steps = entry.steps},
                       .addition = {.first = -last, .masses = zeros, .steps = entry.steps}};
  const double q = entry.sample_rate;
  const double mu = 1 / entry.noise;
  const double gap = -std::expm1(-spacing);
  const double start = output_of_loss(entry, static_cast<double>(first) * spacing);
  normal_point without(start);
  normal_point with(start - mu);
  both.removal.masses.front() = (1 - q) * without.below() + q * with.below();
  both.addition.infinite = without.below();
  for (std::size_t i = 0; i < intervals; ++i) {
    const double low = (static_cast<double>(first) + static_cast<double>(i)) * spacing;
    const double end = output_of_loss(entry, low + spacing);
    const normal_point without_end(end);
    const normal_point with_end(end - mu);
    const double plain = without.mass_up_to(without_end);
    const double mixed = (1 - q) * plain + q * with.mass_up_to(with_end);
    split_loss_mass(both.removal.masses, i, mixed, plain, low, gap);
    split_loss_mass(both.addition.masses, intervals - 1 - i, plain, mixed, -low - spacing, gap);
    without = without_end;
    with = with_end;
  }
  both.removal.infinite = (1 - q) * without.above() + q * with.above();
  both.addition.masses.front() += without.above();
  return both;
}

}  // namespace starling::optimizers
