#include "optimizers/privacy/accounting/renyi.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <limits>

namespace starling::optimizers {
namespace {

constexpr std::size_t renyi_order_max = 256;
using by_renyi_order = std::array<double, renyi_order_max + 1>;

/// Adds the Rényi divergence of these steps at each order.
void add_renyi_divergences(const gaussian_steps& entry, by_renyi_order& total) {
  // The moment of order a is 1 + the sum over k >= 2 of Binomial(k; a, q) (exp(c k (k - 1)) - 1).
  // Leaving the 1 out of the sum keeps small divergences accurate.
  const double c = 0.5 / entry.noise / entry.noise;
  const double log_in = std::log(entry.sample_rate);
  const double log_out = std::log1p(-entry.sample_rate);
  const auto steps = static_cast<double>(entry.steps);
  by_renyi_order log_factorial{};
  by_renyi_order log_growth{};
  by_renyi_order terms{};
  for (std::size_t order = 2; order <= renyi_order_max; ++order) {
    const auto a = static_cast<double>(order);
    const double exponent = std::max(c * a * (a - 1), std::numeric_limits<double>::min());
    if (entry.sample_rate == 1 || std::isinf(exponent)) {
      total[order] += steps * exponent / (a - 1);
      continue;
    }
    log_factorial[order] = log_factorial[order - 1] + std::log(a);
    log_growth[order] = exponent + std::log(-std::expm1(-exponent));
    double largest = -std::numeric_limits<double>::infinity();
    for (std::size_t k = 2; k <= order; ++k) {
      const auto in = static_cast<double>(k);
      terms[k] = log_factorial[order] - log_factorial[k] - log_factorial[order - k] + in * log_in +
                 (a - in) * log_out + log_growth[k];
      largest = std::max(largest, terms[k]);
    }
    double sum = 0;
    for (std::size_t k = 2; k <= order; ++k) sum += std::exp(terms[k] - largest);
    const double log_excess = largest + std::log(sum);
    const double log_moment =
        std::max(log_excess, 0.0) + std::log1p(std::exp(-std::abs(log_excess)));
    total[order] += steps * log_moment / (a - 1);
  }
}

}  // namespace

double renyi_epsilon(std::span<const gaussian_steps> history, double delta) {
  by_renyi_order divergence{};
  for (const auto& entry : history) {
    if (entry.steps > 0) add_renyi_divergences(entry, divergence);
  }
  double best = std::numeric_limits<double>::infinity();
  for (std::size_t order = 2; order <= renyi_order_max; ++order) {
    const auto a = static_cast<double>(order);
    best = std::min(
        best, divergence[order] + std::log1p(-1 / a) - (std::log(delta) + std::log(a)) / (a - 1));
  }
  return std::max(best, 0.0);
}

}  // namespace starling::optimizers
