#include "optimizers/networks/layers/dropout.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a share is left out while learning, and nothing when it is asked") {
  const layer_shape shape{1, 1, 10'000};
  const dropout one(0.25, shape);
  const std::vector<float> ones(shape.size(), 1);
  CHECK(outputs_of(one, {}, ones) == ones);
  std::vector<float> out(shape.size());
  one.forward({.examples = 1, .inputs = ones.data(), .outputs = out.data(), .seed = 9});
  const auto left_out = std::ranges::count(out, 0.0F);
  CHECK(left_out > 2'300);
  CHECK(left_out < 2'700);
  CHECK(std::ranges::max(out) == doctest::Approx(4.0 / 3).epsilon(1e-4));
  CHECK(gradient_error(dropout(0.5, {3, 2, 5}), {3, 2, 5}) < 0.02);
}
