#include "optimizers/privacy/accounting/loss_composition.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "optimizers/privacy/accounting/fourier.hpp"

namespace starling::optimizers {
namespace {

/// Element i, times exp(log_scale - tilt * loss), is the mass of all grid points that equal i
/// modulo the size.
struct tilted_losses {
  std::vector<double> masses;
  double log_scale = 0;
  double error = 0;  ///< Bounds the error of any sum of the masses with weights from 0 to 1.
};

/// Returns masses that add up to 1.
tilted_losses tilt_and_wrap(const loss_distribution& part, const loss_window& window) {
  std::vector<double> masses = part.masses;
  double largest = 0;
  if (window.tilt > 0) {
    for (std::size_t i = 0; i < masses.size(); ++i) {
      const double loss =
          (static_cast<double>(part.first) + static_cast<double>(i)) * window.spacing;
      masses[i] = std::log(masses[i]) + window.tilt * loss;
    }
    largest = *std::max_element(masses.begin(), masses.end());
    for (double& mass : masses) mass = std::exp(mass - largest);
  }
  double sum = 0;
  for (const double mass : masses) sum += mass;
  tilted_losses tilted{.masses = std::vector<double>(window.size),
                       .log_scale = largest + std::log(sum)};
  const auto first = static_cast<std::size_t>(part.first);
  for (std::size_t i = 0; i < masses.size(); ++i) {
    tilted.masses[(first + i) & (window.size - 1)] += masses[i] / sum;
  }
  return tilted;
}

/// Multiplies `product` by `factor` to the power of `steps`. An error e in an element of `factor`
/// then causes at most about steps * |factor|^(steps - 1) * e; `gain` sums that over the parts.
void multiply_by_power(complex_sequence& product, std::vector<double>& gain,
                       const complex_sequence& factor, double steps) {
  const double negligible_square = steps > 1 ? std::exp(-140 / (steps - 1)) : 0;
  for (std::size_t k = 0; k < gain.size(); ++k) {
    const double square =
        factor.real[k] * factor.real[k] + factor.imaginary[k] * factor.imaginary[k];
    const double re = product.real[k];
    const double im = product.imaginary[k];
    if (square < negligible_square || gain[k] == 0) {  // Below exp(-70), far below the errors.
      product.real[k] = product.imaginary[k] = gain[k] = 0;
      continue;
    }
    const double all_but_one = std::pow(square, (steps - 1) / 2);
    const double size = all_but_one * std::sqrt(square);
    const double angle = steps * std::atan2(factor.imaginary[k], factor.real[k]);
    gain[k] = gain[k] * size + steps * all_but_one * std::sqrt(re * re + im * im);
    product.real[k] = size * (re * std::cos(angle) - im * std::sin(angle));
    product.imaginary[k] = size * (re * std::sin(angle) + im * std::cos(angle));
  }
}

tilted_losses convolve_losses(std::span<const loss_distribution> parts, const loss_window& window) {
  const fourier_transform transform(window.size);
  const std::vector<double> zeros(window.size);
  complex_sequence product{std::vector<double>(window.size, 1), zeros};
  std::vector<double> gain(window.size, 1);  // The 1 stands for the inverse transform.
  double log_scale = 0;
  for (const auto& part : parts) {
    auto tilted = tilt_and_wrap(part, window);
    complex_sequence factor{std::move(tilted.masses), zeros};
    transform.forward(factor);
    multiply_by_power(product, gain, factor, static_cast<double>(part.steps));
    log_scale += static_cast<double>(part.steps) * tilted.log_scale;
  }
  transform.inverse(product);
  // An element of a spectrum errs by a few roundings for each stage of the transform. By Parseval
  // and Cauchy-Schwarz, a weighted sum of masses errs by at most the norm of these errors.
  const double roundings = 4 * std::log2(static_cast<double>(window.size)) + 16;
  double square = 0;
  for (const double g : gain) square += g * g;
  return {.masses = std::move(product.real),
          .log_scale = log_scale,
          .error = roundings * std::numeric_limits<double>::epsilon() * std::sqrt(square)};
}

}  // namespace

composed_epsilon compose_losses(std::span<const loss_distribution> parts, const loss_window& window,
                                double delta) {
  const tilted_losses total = convolve_losses(parts, window);
  const double fade = std::exp(-window.tilt * window.spacing);
  const double decay = std::exp(-window.spacing);
  const double gap = -std::expm1(-window.spacing);
  // Walks down the grid. At each point, in units of its tilted mass, `above` is the probability of
  // a larger loss, and `caused` is delta: the sum of mass * (1 - exp(epsilon - loss)) over those.
  double above = 0;
  double caused = 0;
  composed_epsilon best{.epsilon = std::numeric_limits<double>::infinity(), .rounding_share = 1};
  for (auto point = window.first + static_cast<std::int64_t>(window.size) - 1;
       point > window.first && best.epsilon > 0; --point) {
    const double loss = static_cast<double>(point) * window.spacing;
    const double log_allowed = std::log(delta) + window.tilt * loss - total.log_scale;
    const double allowed = std::exp(std::min(log_allowed, 600.0));
    if (!(caused + total.error <= allowed)) break;
    best = {.epsilon = loss, .rounding_share = total.error / allowed};
    above += std::max(0.0, total.masses[static_cast<std::size_t>(point) & (window.size - 1)]);
    const double next = caused * decay + above * gap;
    if (next + total.error > allowed) {  // Between two points, delta is linear in exp(epsilon).
      const double fraction = (allowed - total.error - caused) / (above - caused);
      if (fraction >= 0 && fraction < gap) best.epsilon += std::log1p(-fraction);
      break;
    }
    caused = next * fade;
    above *= fade;
  }
  best.epsilon = std::max(best.epsilon, 0.0);
  return best;
}

}  // namespace starling::optimizers
