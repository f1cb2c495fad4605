#include "optimizers/privacy/accounting/gaussian_steps.hpp"

#include <cmath>
#include <cstdint>
#include <limits>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("invalid privacy settings are named with what is accepted") {
  const double infinity = std::numeric_limits<double>::infinity();
  CHECK(steps_problem({1, 1, privacy_steps_max}).empty());
  CHECK(steps_problem({-2, 1, 1}) == "noise: expected a finite number above 0, found -2");
  for (const double bad : {0.0, -1.0, infinity, std::nan("")}) {
    CHECK(steps_problem({bad, 1, 1}).starts_with("noise: "));
    CHECK(steps_problem({1, bad, 1}).starts_with("sample rate: "));
    CHECK(budget_problem({bad, 1e-5}).starts_with("epsilon: "));
    CHECK(budget_problem({1, bad}).starts_with("delta: "));
  }
  CHECK(steps_problem({1, 1.01, 1}).starts_with("sample rate: "));
  CHECK(steps_problem({1, 1, privacy_steps_max + 1}).starts_with("steps: "));
  CHECK(!delta_problem(1).empty());
  CHECK(budget_problem({3, 1e-5}).empty());
}

TEST_CASE("steps with the same noise and sample rate are merged, and never wrap") {
  const auto most = std::numeric_limits<std::uint64_t>::max();
  const std::vector<gaussian_steps> history{{1, 0.5, 2}, {2, 0.5, most}, {3, 1, 0},
                                            {1, 0.5, 5}, {2, 0.5, 9},    {1, 0.1, 1}};
  CHECK(merge_steps(history) ==
        std::vector<gaussian_steps>{{1, 0.5, 7}, {2, 0.5, most}, {1, 0.1, 1}});
}
