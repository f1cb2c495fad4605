#include "optimizers/networks/layers/text/layer_norm.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/layers/text/gelu.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("the channels of each place get mean 0 and deviation 1") {
  const auto out = outputs_of(layer_norm({1, 2, 2}), {1, 2, 0, 5}, {3, 5, 10, -10});
  const std::vector<float> expected{-1, 7, 1, 3};
  for (std::size_t i = 0; i < 4; ++i) CHECK(out[i] == doctest::Approx(expected[i]).epsilon(1e-4));
  for (const std::size_t channels : {3U, 16U, 37U}) {
    CHECK(gradient_error(layer_norm({1, 4, channels}), {1, 4, channels}) < 0.02);
  }
}

TEST_CASE("gelu is x times the share below it") {
  const auto out = outputs_of(gelu({1, 1, 5}), {}, {0, 1, -1, 30, -30});
  const std::vector<float> expected{0, 0.8413F, -0.1587F, 30, 0};
  for (std::size_t i = 0; i < 5; ++i) CHECK(out[i] == doctest::Approx(expected[i]).epsilon(1e-3));
  CHECK(gradient_error(gelu({1, 3, 19}), {1, 3, 19}) < 0.02);
}
