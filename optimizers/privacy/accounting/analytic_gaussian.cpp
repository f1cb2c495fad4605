#include "optimizers/privacy/accounting/analytic_gaussian.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace starling::optimizers {
namespace {

/// Returns the logarithm of P(Z > x) exp(x² / 2) for a standard normal Z, which never underflows.
double log_scaled_normal_tail(double x) {
  if (x < 5) return std::log(0.5 * std::erfc(x / std::numbers::sqrt2)) + x * x / 2;
  double fraction = x;  // Laplace's continued fraction.
  for (int k = 60; k > 0; --k) fraction = x + k / fraction;
  return -std::log(fraction) - 0.5 * std::log(2 * std::numbers::pi);
}

/// Returns an upper bound on ln delta at epsilon = mu² / 2 + mu z, where mu is the sensitivity in
/// standard deviations: delta = P(Z > z) - exp(epsilon) P(Z > z + mu).
double log_gaussian_delta(double mu, double z) {
  constexpr double cancellation_max = 1e-13;
  const double first = log_scaled_normal_tail(z);
  const double log_ratio = log_scaled_normal_tail(z + mu) - first;
  return first - z * z / 2 + std::log(cancellation_max - std::expm1(log_ratio));
}

}  // namespace

double unsampled_epsilon(std::span<const gaussian_steps> history, double delta) {
  double mu = 0;
  for (const auto& entry : history) {
    mu = std::hypot(mu, std::sqrt(static_cast<double>(entry.steps)) / entry.noise);
  }
  if (std::isinf(mu)) return mu;
  if (std::erf(mu / (2 * std::numbers::sqrt2)) <= delta) return 0;  // The total variation.
  // P(Z > 40) is below every positive double, and P(Z > -10) rounds to 1.
  double low = std::max(-mu / 2, -10.0);
  double high = 40;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (log_gaussian_delta(mu, middle) <= std::log(delta) ? high : low) = middle;
  }
  return mu * (mu / 2 + high);
}

}  // namespace starling::optimizers
