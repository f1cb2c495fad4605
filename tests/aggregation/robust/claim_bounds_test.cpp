#include <cmath>
#include <limits>
#include <vector>

#include <doctest/doctest.h>

#include "aggregation/robust/claim_bounds.hpp"

using namespace starling;

TEST_CASE("claims: without liars the bounded mean is the weighted mean") {
  const std::vector<aggregation::weighted_claim> claims{{1, 1}, {2, 1}, {5, 2}};
  CHECK(aggregation::bounded_mean(claims, 0) == 3.25);
  CHECK(std::isnan(aggregation::bounded_mean({}, 1)));
}

TEST_CASE("claims: one liar in any position keeps the mean between the honest values") {
  for (const double lie : {-1e30, 1e30, std::numeric_limits<double>::quiet_NaN()}) {
    for (int place = 0; place <= 4; ++place) {
      std::vector<aggregation::weighted_claim> claims{{1, 10}, {2, 10}, {3, 10}, {4, 10}};
      claims.insert(claims.begin() + place, {lie, 1e9});
      CHECK(aggregation::bounded_mean(claims, 1) == doctest::Approx(lie < 0 ? 2.0 : 3.0));
    }
  }
}

TEST_CASE("claims: a liar gains nothing from one large honest site") {
  CHECK(aggregation::weight_limit({1e9, 10, 20, 30, 40}, 1) == 40);
  CHECK(aggregation::weight_limit({1e9, 1e6, 10, 10, 10}, 1) == 10);
}
