#include "optimizers/networks/layers/text/embedding.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a token and its place are added") {
  const embedding one({.width = 2, .tokens = 3}, {1, 2, 1});
  CHECK(outputs_of(one, {1, 2, 3, 4, 5, 6, 10, 20, 30, 40}, {2, 0}) ==
        std::vector<float>{15, 26, 31, 42});
  CHECK(outputs_of(one, {1, 2, 3, 4, 5, 6, 0, 0, 0, 0}, {-1, 7}) == std::vector<float>{5, 6, 5, 6});
  CHECK(gradient_error(one, {1, 2, 1}) < 0.02);
}
