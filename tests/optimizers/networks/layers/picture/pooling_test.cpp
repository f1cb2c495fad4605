#include "optimizers/networks/layers/picture/pooling.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("pooling takes the largest, or the mean, of each channel") {
  const std::vector<float> two_channels{1, 8, 2, 7, 3, 6, 4, 5, 9, 0, 9, 0,
                                        5, 4, 6, 3, 7, 2, 8, 1, 9, 0, 9, 0};
  CHECK(outputs_of(max_pooling(2, {2, 6, 2}), {}, two_channels) ==
        std::vector<float>{6, 8, 8, 6, 9, 0});
  CHECK(outputs_of(mean_pooling({2, 6, 2}), {}, two_channels) == std::vector<float>{6, 3});
}

TEST_CASE("the way back through pooling agrees with central differences") {
  for (const std::size_t channels : {1U, 4U, 19U}) {
    const layer_shape inputs{5, 7, channels};
    CHECK(gradient_error(max_pooling(2, inputs), inputs) < 0.02);
    CHECK(gradient_error(max_pooling(3, inputs), inputs) < 0.02);
    CHECK(gradient_error(mean_pooling(inputs), inputs) < 0.02);
  }
}
