#include "optimizers/privacy/accounting/loss_tails.hpp"

#include <cmath>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("Chernoff bounds contain the tails of a binomial loss, and are close to them") {
  constexpr int steps = 400;  // Each loses -1 or 1, so the standard deviation is 20.
  const std::vector<loss_distribution> parts{
      {.first = -1, .masses = {0.5, 0, 0.5}, .steps = steps}};
  const loss_tails tails(parts, 1);
  for (const double probability : {1e-3, 1e-10, 1e-20}) {
    double outside = 0;
    double mass = std::pow(0.5, steps);
    for (int wins = 0; wins <= steps; ++wins) {
      const double loss = 2.0 * wins - steps;
      if (loss > tails.upper(probability) || loss < tails.lower(probability)) outside += mass;
      mass *= (steps - wins) / (wins + 1.0);
    }
    CHECK(outside <= 2 * probability);
    const double hoeffding = 20 * std::sqrt(-2 * std::log(probability));
    CHECK(tails.upper(probability) < 1.03 * hoeffding);
    CHECK(tails.lower(probability) > -1.03 * hoeffding);
    CHECK(tails.upper(probability, tails.tilt_towards(probability)) > tails.upper(probability));
  }
}
