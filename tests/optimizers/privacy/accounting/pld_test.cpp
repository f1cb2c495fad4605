#include "optimizers/privacy/accounting/pld.hpp"

#include <cmath>
#include <cstdint>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/analytic_gaussian.hpp"
#include "optimizers/privacy/accounting/renyi.hpp"

using namespace starling::optimizers;

TEST_CASE("without sampling, the loss distribution is at most 0.2 % above the closed formula") {
  for (const double noise : {0.2, 1.0, 40.0}) {
    for (const std::uint64_t steps : {1U, 7U, 300U}) {
      for (const double delta : {1e-3, 1e-10, 1e-40}) {
        CAPTURE(noise);
        CAPTURE(steps);
        CAPTURE(delta);
        const std::vector<gaussian_steps> history{{noise, 1, steps}, {2 * noise, 1, 3}};
        const double ratio =
            pld_epsilon(history, delta).epsilon / unsampled_epsilon(history, delta);
        CHECK(ratio >= 1);
        CHECK(ratio < 1.002);
      }
    }
  }
}

TEST_CASE("two entries of nearly the same setting compose like one") {
  const std::vector<gaussian_steps> apart{{1.1, 0.02, 300}, {1.1 + 1e-9, 0.02, 500}};
  const std::vector<gaussian_steps> together{{1.1, 0.02, 800}};
  CHECK(std::abs(pld_epsilon(apart, 1e-6).epsilon - pld_epsilon(together, 1e-6).epsilon) < 1e-6);
}

TEST_CASE("the loss distribution beats Renyi accounting at a delta below its rounding errors") {
  const std::vector<gaussian_steps> history{{1, 0.01, 2000}};
  const auto bound = pld_epsilon(history, 1e-14);
  CHECK(bound.is_tight);
  CHECK(bound.epsilon < renyi_epsilon(history, 1e-14));
  CHECK(bound.epsilon > pld_epsilon(history, 1e-13).epsilon);
}

TEST_CASE("the loss distribution gives no bound where it cannot be computed") {
  for (const gaussian_steps entry : {gaussian_steps{1e-9, 0.5, 1}, {1, 0.5, privacy_steps_max}}) {
    const auto bound = pld_epsilon({&entry, 1}, 1e-5);
    CHECK(std::isinf(bound.epsilon));
    CHECK(!bound.is_tight);
  }
}
