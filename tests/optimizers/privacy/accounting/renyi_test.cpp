#include "optimizers/privacy/accounting/renyi.hpp"

#include <cmath>
#include <vector>

#include <doctest/doctest.h>

#include "tests/optimizers/privacy/accounting/reference_epsilons.hpp"

using namespace starling::optimizers;

TEST_CASE("Renyi accounting gives all reference values to their six decimals") {
  for (const auto& one : support::reference_epsilons()) {
    CAPTURE(one.renyi);
    CHECK(std::abs(renyi_epsilon({&one.steps, 1}, one.delta) - one.renyi) < 1e-6);
  }
}

TEST_CASE("Renyi accounting keeps a divergence that is far below the precision of 1") {
  // For a tiny rate, the divergence of order a is a q² (exp(1 / noise²) - 1) / 2 for each step.
  const std::vector<gaussian_steps> sampled{{100, 1e-6, 1'000'000'000'000}};
  const std::vector<gaussian_steps> whole{{1 / std::sqrt(std::expm1(1e-4)), 1, 1}};
  CHECK(std::abs(renyi_epsilon(sampled, 1e-5) / renyi_epsilon(whole, 1e-5) - 1) < 1e-5);
}
