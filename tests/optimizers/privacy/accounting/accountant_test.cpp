#include "optimizers/privacy/accounting/accountant.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <numbers>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/renyi.hpp"
#include "tests/optimizers/privacy/accounting/reference_epsilons.hpp"

using namespace starling::optimizers;

namespace {

double normal_tail(double x) {
  return 0.5 * std::erfc(x / std::numbers::sqrt2);
}

/// Returns a lower bound on epsilon from tests of whether any step's output exceeds a threshold.
double epsilon_of_threshold_tests(const gaussian_steps& entry, double delta) {
  const auto any = [&](double p) {
    return -std::expm1(static_cast<double>(entry.steps) * std::log1p(-p));
  };
  double best = 0;
  for (int i = 0; i < 3700; ++i) {
    const double plain = normal_tail(i / 100.0);
    const double shifted = normal_tail(i / 100.0 - 1 / entry.noise);
    const double mixed = (1 - entry.sample_rate) * plain + entry.sample_rate * shifted;
    if (any(mixed) > delta) best = std::max(best, std::log((any(mixed) - delta) / any(plain)));
  }
  return best;
}

void check_between_bounds(const gaussian_steps& entry, double delta) {
  CAPTURE(entry.noise);
  CAPTURE(entry.sample_rate);
  CAPTURE(entry.steps);
  CAPTURE(delta);
  const double epsilon = epsilon_spent(entry, delta);
  CHECK(epsilon >= epsilon_of_threshold_tests(entry, delta));
  CHECK(epsilon <= renyi_epsilon({&entry, 1}, delta) * 1.001 + 1e-6);
}

}  // namespace

TEST_CASE("the accountant is within -0.2 % and +1 % of all reference values") {
  for (const auto& one : support::reference_epsilons()) {
    CAPTURE(one.pld);
    const double ratio = epsilon_spent(one.steps, one.delta) / one.pld;
    CHECK(ratio >= 0.998);
    CHECK(ratio <= 1.01);
  }
}

TEST_CASE("the accountant composes different settings as dp_accounting 0.6.0 does") {
  const std::vector<gaussian_steps> history{{1.261, 1.0 / 30, 450}, {20, 1, 1}, {0.8, 0.005, 1000}};
  const double ratio = epsilon_spent(history, 1e-5) / 3.327666;  // With a grid of 1e-4.
  CHECK(ratio >= 0.998);
  CHECK(ratio <= 1.01);
}

TEST_CASE("in extreme settings, epsilon is never below what a test on the outputs proves") {
  for (const double noise : {1e-300, 1e-6, 0.1, 2.0, 1e4, 1e300}) {
    for (const double rate : {1e-300, 0.05, 1 - 1e-12, 1.0}) {
      for (const double delta : {1e-290, 1e-12, 0.9}) {
        check_between_bounds({noise, rate, 1}, delta);
        check_between_bounds({noise, rate, privacy_steps_max}, delta);
      }
    }
  }
}

TEST_CASE("in a wide range of settings, epsilon is never below what a test on the outputs proves" *
          doctest::test_suite("soak")) {
  for (const double noise : {0.02, 0.3, 0.7, 5.0, 1e6}) {
    for (const double rate : {1e-7, 1e-3, 0.3}) {
      for (const std::uint64_t steps : {1U, 30U, 100'000U, 1'000'000'000U}) {
        for (const double delta : {1e-100, 1e-15, 1e-5}) {
          check_between_bounds({noise, rate, steps}, delta);
        }
      }
    }
  }
}

TEST_CASE("after very many steps, epsilon is just above that of the central limit") {
  for (const std::uint64_t steps : {std::uint64_t{1'000'000}, privacy_steps_max}) {
    const double rate = 1 / std::sqrt(static_cast<double>(steps));
    const double limit = epsilon_spent({1 / std::sqrt(std::expm1(0.25)), 1, 1}, 1e-6);
    CHECK(epsilon_spent({2, rate, steps}, 1e-6) >= limit);
    CHECK(epsilon_spent({2, rate, steps}, 1e-6) < 1.1 * limit);
  }
}

TEST_CASE("no steps spend nothing, and invalid settings have an infinite epsilon") {
  CHECK(epsilon_spent({1, 0.5, 0}, 1e-5) == 0);
  CHECK(std::isinf(epsilon_spent({0, 0.5, 1}, 1e-5)));
  CHECK(std::isinf(epsilon_spent({1, std::nan(""), 1}, 1e-5)));
  CHECK(std::isinf(epsilon_spent({1, 0.5, std::numeric_limits<std::uint64_t>::max()}, 1e-5)));
  CHECK(std::isinf(epsilon_spent({1, 0.5, 1}, 0)));
}
