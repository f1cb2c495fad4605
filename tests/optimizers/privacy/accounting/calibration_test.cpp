#include "optimizers/privacy/accounting/calibration.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/accountant.hpp"

using namespace starling::optimizers;

TEST_CASE("calibrated noise meets the budget, and one unit less in its fifth digit does not") {
  struct example {
    double epsilon;
    double unit;
  };
  for (const auto one : {example{0.1, 1e-3}, example{3, 1e-4}, example{50, 1e-5}}) {
    const auto noise = noise_for_budget({one.epsilon, 1e-5}, {1.0 / 30, 450});
    REQUIRE(noise);
    CHECK(epsilon_spent({*noise, 1.0 / 30, 450}, 1e-5) <= one.epsilon);
    CHECK(epsilon_spent({*noise - one.unit, 1.0 / 30, 450}, 1e-5) > one.epsilon);
  }
}

TEST_CASE("calibration leaves room for what was spent earlier") {
  const std::vector<gaussian_steps> earlier{{2, 1, 2}};
  const double budget = epsilon_spent({1, 1, 1}, 1e-5) + 1e-9;
  CHECK(*noise_for_budget({budget, 1e-5}, {1, 50}, earlier) == 10);  // 2 / 2² + 50 / 10² = 1
  CHECK(steps_within_budget({budget, 1e-5}, {10, 1, 1000}, earlier) == 50);
  CHECK(
      noise_for_budget({1, 1e-5}, {1, 50}, earlier).error().find("earlier steps have spent 2.9") !=
      std::string::npos);
  CHECK(steps_within_budget({1, 1e-5}, {10, 1, 1000}, earlier) == 0);
}

TEST_CASE("the steps within a budget are the most that fit") {
  const std::uint64_t steps = steps_within_budget({3, 1e-5}, {1.261, 1.0 / 30, privacy_steps_max});
  CHECK(epsilon_spent({1.261, 1.0 / 30, steps}, 1e-5) <= 3);
  CHECK(epsilon_spent({1.261, 1.0 / 30, steps + 1}, 1e-5) > 3);
  CHECK(steps_within_budget({3, 1e-5}, {1.261, 1.0 / 30, 17}) == 17);
}

TEST_CASE("calibration rejects invalid values, and stops at the ends of its range") {
  CHECK(noise_for_budget({0, 1e-5}, {1, 1}).error().starts_with("epsilon: "));
  CHECK(noise_for_budget({1, 1e-5}, {2, 1}).error().starts_with("sample rate: "));
  CHECK(noise_for_budget({1, 1e-5}, {1, 0}).error().starts_with("steps: "));
  CHECK(noise_for_budget({1e-9, 1e-12}, {1, 1}).error().starts_with("no noise multiplier"));
  CHECK(*noise_for_budget({1e9, 1e-5}, {1, 1}) == 0.01);
  CHECK(steps_within_budget({1, 0}, {1, 1, 1}) == 0);
}
