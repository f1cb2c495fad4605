#include "optimizers/core/layers/layer.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/picture/planes.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("shapes are told as people write them") {
  CHECK(to_string(layer_shape{28, 30, 3}) == "28 × 30 × 3");
  CHECK(to_string(layer_shape{1, 1, 128}) == "128");
}

TEST_CASE("planes become pixels, and have no parameters") {
  const planes one({1, 2, 3});
  CHECK(outputs_of(one, {}, {1, 2, 3, 4, 5, 6}) == std::vector<float>{1, 3, 5, 2, 4, 6});
  CHECK(one.dimension() == 0);
}
