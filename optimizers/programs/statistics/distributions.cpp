#include "optimizers/programs/statistics/distributions.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace starling::programs {
namespace {

/// The continued fraction of the incomplete beta function (DLMF 8.17.22), by Lentz's method.
double beta_fraction(double a, double b, double x) {
  const auto nonzero = [](double number) { return std::abs(number) < 1e-300 ? 1e-300 : number; };
  double fraction = 1;
  double numerators = 1;
  double denominators = 0;
  for (int step = 1; step < 100'000; ++step) {
    const double m = std::floor(step / 2.0);
    const double top = step % 2 == 0 ? m * (b - m) : -(a + m) * (a + b + m);
    const double coefficient = top * x / ((a + step - 1) * (a + step));
    denominators = 1 / nonzero(1 + coefficient * denominators);
    numerators = nonzero(1 + coefficient / numerators);
    fraction *= numerators * denominators;
    if (std::abs(numerators * denominators - 1) < 1e-15) break;
  }
  return 1 / fraction;
}

/// log(Gamma(a + 1/2) / Gamma(a)). For large a, the difference of two lgamma would cancel.
double log_gamma_half_ratio(double a) {
  if (a < 100) return std::log(std::tgamma(a + 0.5) / std::tgamma(a));
  return 0.5 * std::log(a) - 1 / (8 * a) + 1 / (192 * a * a * a) - 1 / (640 * std::pow(a, 5));
}

}  // namespace

double two_sided_p(double t, double degrees) {
  if (std::isnan(t) || std::isnan(degrees) || degrees <= 0) return std::nan("");
  if (std::isinf(degrees) || std::isinf(t * t)) return std::erfc(std::abs(t) / std::numbers::sqrt2);
  const double a = degrees / 2;
  const double x = degrees / (degrees + t * t);
  const double rest = t * t / (degrees + t * t);
  const double front = std::exp(log_gamma_half_ratio(a) - a * std::log1p(t * t / degrees)) *
                       std::sqrt(rest / std::numbers::pi);
  if (x < (a + 1) / (a + 2.5)) return front * beta_fraction(a, 0.5, x) / a;
  return 1 - 2 * front * beta_fraction(0.5, a, rest);
}

double two_sided_critical_value(double p, double degrees) {
  if (std::isnan(degrees) || degrees <= 0) return std::nan("");
  double low = 0;
  double high = 1;
  while (two_sided_p(high, degrees) > p) high *= 2;
  for (int halving = 0; halving < 64; ++halving) {
    const double middle = (low + high) / 2;
    (two_sided_p(middle, degrees) > p ? low : high) = middle;
  }
  return high;
}

double chi_squared_p(double x, int degrees) {
  if (!std::isfinite(x) || degrees < 1) return std::nan("");
  if (x <= 0) return 1;
  // Q(a + 1, y) = Q(a, y) + y^a exp(-y) / Gamma(a + 1), from Q(1/2, y) = erfc(sqrt y) or Q(0) = 0.
  const double y = x / 2;
  const bool odd = degrees % 2 == 1;
  double tail = odd ? std::erfc(std::sqrt(y)) : 0;
  double log_term = odd ? 0.5 * std::log(4 * y / std::numbers::pi) - y : -y;
  for (int twice_a = odd ? 1 : 0; twice_a < degrees; twice_a += 2) {
    tail += std::exp(log_term);
    log_term += std::log(x / (twice_a + 2));
  }
  return std::min(tail, 1.0);
}

}  // namespace starling::programs
