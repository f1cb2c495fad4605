#include "optimizers/networks/layers/picture/convolution.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a convolution is the product of each window with the weights") {
  const std::vector<float> one_to_nine{1, 2, 3, 4, 5, 6, 7, 8, 9};
  // Each weight is a decimal place; outside there are zeros.
  const std::vector<float> w{0, 1, 0, 10, 100, 1'000, 0, 10'000, 0, 0.5F};
  CHECK(outputs_of(convolution({1, 3, 1}, {3, 3, 1}), w, one_to_nine) ==
        std::vector<float>{42'100.5F, 53'210.5F, 60'320.5F, 75'401.5F, 86'542.5F, 90'653.5F,
                           8'704.5F, 9'875.5F, 986.5F});
  CHECK(outputs_of(convolution({1, 3, 2}, {3, 3, 1}), w, one_to_nine) ==
        std::vector<float>{42'100.5F, 60'320.5F, 8'704.5F, 986.5F});
}

TEST_CASE("a convolution's way back agrees with central differences") {
  for (const layer_shape& inputs : {layer_shape{5, 7, 4}, layer_shape{6, 6, 1}}) {
    for (const convolution::options& o :
         {convolution::options{5, 3, 1}, convolution::options{17, 5, 1},
          convolution::options{4, 3, 2}, convolution::options{6, 1, 2}}) {
      CAPTURE(o.filters);
      CHECK(gradient_error(convolution(o, inputs), inputs) < 0.02);
    }
  }
}

TEST_CASE("a convolution says its shape, size and cost") {
  const convolution one({32, 5, 2}, {28, 30, 3});
  CHECK(one.outputs() == layer_shape{14, 15, 32});
  CHECK(one.name() == "conv 32 5×5 stride 2");
  CHECK(one.dimension() == 5 * 5 * 3 * 32 + 32);
  CHECK(one.flops() == 2.0 * 5 * 5 * 3 * 32 * 14 * 15);
}

TEST_CASE("without padding a convolution has the windows that lie inside") {
  const convolution one({.filters = 1, .kernel = 2, .padding = 0}, {3, 3, 1});
  CHECK(outputs_of(one, {1'000, 100, 10, 1, 0}, {1, 2, 3, 4, 5, 6, 7, 8, 9}) ==
        std::vector<float>{1'245, 2'356, 4'578, 5'689});
}

TEST_CASE("a filter sees the channels of its group alone") {
  const convolution one({.filters = 2, .kernel = 1, .groups = 2}, {1, 2, 4});
  CHECK(outputs_of(one, {10, 1'000, 1, 100, 0.5F, 0}, {1, 2, 3, 4, 5, 6, 7, 8}) ==
        std::vector<float>{12.5F, 3'400, 56.5F, 7'800});
}

TEST_CASE("the way back fits with any padding and groups") {
  const layer_shape inputs{5, 7, 4};
  for (const auto& o : std::vector<convolution::options>{{3, 3, 1, 0},
                                                         {3, 3, 2, 2},
                                                         {2, 4, 3, 1},
                                                         {2, 2, 2, 0},
                                                         {6, 3, 1, {}, 2},
                                                         {4, 3, 2, 0, 4}}) {
    const convolution one(o, inputs);
    CAPTURE(one.name());
    CHECK(gradient_error(one, inputs) < 0.02);
  }
}
