#include "optimizers/networks/layers/text/linear.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("each place passes the same weights") {
  const linear one(2, {1, 2, 2});
  CHECK(outputs_of(one, {1, 10, 2, 20, 0, 5}, {1, 1, 3, 0}) == std::vector<float>{3, 35, 3, 35});
  CHECK(gradient_error(one, {1, 2, 2}) < 0.02);
  CHECK(gradient_error(linear(70, {1, 15, 5}), {1, 15, 5}) < 0.02);
}
