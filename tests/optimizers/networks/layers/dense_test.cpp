#include "optimizers/networks/layers/dense.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a dense layer is the product of all inputs with the weights") {
  const dense one(2, {1, 3, 1});
  CHECK(outputs_of(one, {1, 10, 100, 2, 0, -1, 0.5F, 4}, {1, 2, 3}) ==
        std::vector<float>{321.5F, 3});
  CHECK(one.dimension() == 8);
  CHECK(gradient_error(one, {1, 3, 1}) < 0.02);
}
