#include "optimizers/privacy/accounting/loss_distribution.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <numbers>

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

double delta_on_grid(const loss_distribution& losses, double spacing, double epsilon) {
  double delta = losses.infinite;
  for (std::size_t i = 0; i < losses.masses.size(); ++i) {
    const double loss = (static_cast<double>(losses.first) + static_cast<double>(i)) * spacing;
    delta += losses.masses[i] * std::max(0.0, -std::expm1(epsilon - loss));
  }
  return delta;
}

/// Integrates max(0, p - exp(epsilon) q) over the outputs, to about 1e-8.
double delta_by_definition(const gaussian_steps& entry, bool is_removal, double epsilon) {
  const auto density = [](double x) {
    return std::exp(-x * x / 2) / std::sqrt(2 * std::numbers::pi);
  };
  double delta = 0;
  for (int i = -20'000; i < 20'000; ++i) {
    const double x = i / 2000.0;
    const double plain = density(x);
    const double mixed =
        (1 - entry.sample_rate) * plain + entry.sample_rate * density(x - 1 / entry.noise);
    delta += std::max(
        0.0, is_removal ? mixed - std::exp(epsilon) * plain : plain - std::exp(epsilon) * mixed);
  }
  return delta / 2000;
}

}  // namespace

TEST_CASE("a discretised loss has the true delta at grid points, and more between them") {
  constexpr double spacing = 0.125;
  for (const gaussian_steps entry : {gaussian_steps{0.8, 0.4, 1}, gaussian_steps{1.5, 1, 1}}) {
    const auto both = discretise_loss(entry, extent_of_loss(entry, 1e-12), spacing);
    for (const bool is_removal : {true, false}) {
      const auto& losses = is_removal ? both.removal : both.addition;
      CHECK(std::abs(delta_on_grid(losses, spacing, -100) - 1) < 1e-12);
      CHECK(losses.infinite < 1e-12);
      for (const double point : {-0.25, 0.0, 0.125, 0.25}) {
        const double between = point + spacing / 2;
        CHECK(std::abs(delta_on_grid(losses, spacing, point) -
                       delta_by_definition(entry, is_removal, point)) < 1e-7);
        CHECK(delta_on_grid(losses, spacing, between) >
              delta_by_definition(entry, is_removal, between));
      }
    }
  }
}
