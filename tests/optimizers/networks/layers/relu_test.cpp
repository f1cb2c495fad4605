#include "optimizers/networks/layers/relu.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a ReLU leaves what is positive") {
  CHECK(outputs_of(relu({1, 1, 4}), {}, {1, -2, 0, 3}) == std::vector<float>{1, 0, 0, 3});
  CHECK(gradient_error(relu({5, 7, 3}), {5, 7, 3}) < 0.02);
}
