#include "optimizers/privacy/audit/audit_bound.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling::optimizers;

TEST_CASE("if all guesses are right, the bound solves p^guesses = 1 - confidence") {
  const double p = std::pow(0.05, 1.0 / 500);
  CHECK(audited_epsilon({500, 500, 500}, 0, 0.95) == doctest::Approx(std::log(p / (1 - p))));
}

TEST_CASE("the bound equals one computed with exact binomial coefficients") {
  CHECK(audited_epsilon({100, 100, 75}, 0, 0.95) == doctest::Approx(0.702214));
  CHECK(audited_epsilon({100, 100, 75}, 0.0001, 0.95) == doctest::Approx(0.699467));
  CHECK(audited_epsilon({1000, 100, 75}, 0.0001, 0.95) == doctest::Approx(0.672985));
  CHECK(audited_epsilon({10000, 500, 470}, 1e-05, 0.95) == doctest::Approx(2.417846));
}

TEST_CASE("guesses at chance level, and no guesses, refute nothing") {
  CHECK(audited_epsilon({10'000, 500, 250}, 1e-5, 0.95) == 0);
  CHECK(audited_epsilon({10'000, 500, 0}, 1e-5, 0.95) == 0);
  CHECK(audited_epsilon({1, 0, 0}, 1e-5, 0.95) == 0);
}
