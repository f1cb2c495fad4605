#include "optimizers/core/models/picture_inputs.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling::optimizers;

TEST_CASE("a file's shape says what its examples are") {
  const auto shape = [](const std::vector<std::size_t>& said, std::size_t features) {
    const auto found = inputs_of(said, features);
    return to_string(found.shape) + (found.planes ? " in planes" : "");
  };
  CHECK(shape({28, 30}, 840) == "28 × 30 × 1");
  CHECK(shape({6, 5, 3}, 90) == "6 × 5 × 3");
  CHECK(shape({3, 6, 5}, 90) == "6 × 5 × 3 in planes");
  CHECK(shape({1, 6, 5}, 30) == "6 × 5 × 1");
  CHECK(shape({}, 784) == "28 × 28 × 1");
  CHECK(shape({784}, 784) == "28 × 28 × 1");
  CHECK(shape({}, 35) == "35");
  CHECK(shape({6, 5, 7}, 210) == "210");
  CHECK(shape({28, 28}, 35) == "35");  // of other examples
}
