#include "optimizers/privacy/accounting/analytic_gaussian.hpp"

#include <cmath>
#include <numbers>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("the epsilon without sampling solves the equation of Balle and Wang") {
  const auto tail = [](double x) { return 0.5 * std::erfc(x / std::numbers::sqrt2); };
  for (const double noise : {0.1, 0.7, 3.0, 100.0}) {
    for (const double delta : {1e-3, 1e-9, 1e-30, 1e-100}) {
      const std::vector<gaussian_steps> history{{noise, 1, 1}};
      const double epsilon = unsampled_epsilon(history, delta);
      const double found = tail(epsilon * noise - 0.5 / noise) -
                           std::exp(epsilon) * tail(epsilon * noise + 0.5 / noise);
      CHECK(std::abs(found / delta - 1) < 1e-8);  // The subtraction above loses digits.
    }
  }
}

TEST_CASE("Gaussian steps without sampling compose like one step with their total precision") {
  const std::vector<gaussian_steps> several{{2, 1, 2}, {10, 1, 50}};
  const std::vector<gaussian_steps> one{{1, 1, 1}};
  CHECK(unsampled_epsilon(several, 1e-5) == doctest::Approx(unsampled_epsilon(one, 1e-5)));
}

TEST_CASE("the epsilon without sampling does not overflow to a small value") {
  const std::vector<gaussian_steps> tiny{{1e-6, 1, 1}};
  CHECK(unsampled_epsilon(tiny, 1e-5) > 0.5e12 + 4e6);
  const std::vector<gaussian_steps> denormal{{1e-320, 1, 1}};
  CHECK(std::isinf(unsampled_epsilon(denormal, 1e-5)));
}
