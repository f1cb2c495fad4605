#include "actors/exchange/vote/motion.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>
#include <vector>

using namespace starling;
using messages::tensor;

namespace {

tensor of(const std::vector<float>& values) {
  return tensor(std::span<const float>(values));
}
tensor of_doubles(const std::vector<double>& values) {
  return tensor(std::span<const double>(values));
}

double reach(const std::vector<float>& heard, float model) {
  std::vector<messages::contribution> all;
  for (const float x : heard) all.push_back({{}, of({x}), {}});
  return actors::reach_of(all, of({model}));
}

}  // namespace

TEST_CASE("the distance of two models is Euclid's, and infinite where they cannot be compared") {
  CHECK(actors::distance(of({1, 2, 3}), of({1, 5, 7})) == doctest::Approx(5));
  CHECK(actors::distance(of_doubles({0, 3}), of_doubles({4, 0})) == doctest::Approx(5));
  const auto one = of({1, 2});
  CHECK(actors::distance(one, one) == 0);
  CHECK(std::isinf(actors::distance(of({1}), of({1, 2}))));
  CHECK(std::isinf(actors::distance(of({1}), of_doubles({1}))));
  for (const float bad :
       {std::numeric_limits<float>::quiet_NaN(), std::numeric_limits<float>::infinity()}) {
    CHECK(std::isinf(actors::distance(of({bad}), of({1}))));
    CHECK(std::isinf(actors::distance(of({1}), of({bad}))));
    const auto itself = of({bad});
    CHECK(std::isinf(actors::distance(itself, itself)));
  }
}

TEST_CASE("the reach is the middle of the distances, of an even number the upper") {
  CHECK(reach({}, 0) == 0);
  CHECK(reach({3}, 1) == 2);
  CHECK(reach({1, -2, 5}, 0) == 2);
  CHECK(reach({1, -2, 5, 100}, 0) == 5);
  // Four liars of thirteen, as far away as they like, do not stretch it beyond an honest one.
  CHECK(reach({1, 2, 3, 4, 5, 6, 7, 8, 9, 1e30F, 1e30F, 1e30F, 1e30F}, 0) == 7);
}

TEST_CASE("the reach of equal updates covers the rounding of their mean, and little more") {
  const double radius = reach({3, 3, 3}, 3);
  CHECK(radius >= actors::distance(of({3}), of({std::nextafter(3.0F, 4.0F)})));
  CHECK(radius < 1e-5);
}

TEST_CASE("models of the same bits have the same hash") {
  CHECK(actors::hash_of(of({1, 2})) == actors::hash_of(of({1, 2})));
  CHECK(actors::hash_of(of({1, 2})) != actors::hash_of(of({2, 1})));
  CHECK(actors::hash_of(of({0})) != actors::hash_of(of({-0.0F})));
}
