#include "optimizers/privacy/accounting/epsilon_curve.hpp"

#include <cstdint>
#include <set>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/accountant.hpp"

using namespace starling::optimizers;

TEST_CASE("epsilon rises with every step of a short run, and includes earlier steps") {
  const gaussian_steps earlier{5, 1, 1};
  epsilon_curve curve({1.5, 0.1, 40}, 1e-5, {earlier});
  CHECK(curve.after(0) == epsilon_spent(earlier, 1e-5));
  for (std::uint64_t steps = 1; steps <= 42; ++steps) {
    REQUIRE(curve.after(steps) > curve.after(steps - 1));
  }
  CHECK(curve.after(17) ==
        epsilon_spent(std::vector<gaussian_steps>{earlier, {1.5, 0.1, 17}}, 1e-5));
}

TEST_CASE("in a long run, the curve has few values, each slightly above the true one") {
  constexpr std::uint64_t planned = 10'001;
  epsilon_curve curve({80, 1, planned}, 1e-5);
  std::set<double> values;
  for (std::uint64_t steps = 1; steps <= planned; ++steps) {
    REQUIRE(curve.after(steps) >= curve.after(steps - 1));
    values.insert(curve.after(steps));
    if (steps % 97 != 0) continue;
    const double exact = epsilon_spent({80, 1, steps}, 1e-5);
    REQUIRE(curve.after(steps) >= exact);
    REQUIRE(curve.after(steps) < 1.01 * exact);
  }
  CHECK(values.size() < 800);
  CHECK(curve.after(planned) == epsilon_spent({80, 1, planned}, 1e-5));
}
