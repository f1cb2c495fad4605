#include "optimizers/core/layers/example_gradients.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>
#include <vector>

using namespace starling::optimizers;

TEST_CASE("an example is clipped over all its blocks together") {
  const std::vector<float> gradients{3, 4, 0.3F, 0.4F};  // two examples of norm 5 and 0.5
  std::vector<float> sum{10, 20};
  example_gradients records(2, {.norm = 1}, sum);
  records.record({gradients.data(), 1, 2, sum.data()});
  records.record({gradients.data() + 1, 1, 2, sum.data() + 1});
  records.add_to_sum();
  CHECK(sum[0] == doctest::Approx(10.9));
  CHECK(sum[1] == doctest::Approx(21.2));
}

TEST_CASE("a dense layer's norm counts its bias, and blocks that are not trainable count nothing") {
  const std::vector<float> inputs{2, 2};
  const std::vector<float> deltas{2};  // the gradient is 4, 4 and 2
  const auto clipped = [&](const std::vector<parameter_range>& trainable) {
    std::vector<float> sum(3);
    example_gradients records(1, {.norm = 1.5, .trainable = trainable}, sum);
    records.record_dense({1, 2, 1}, deltas.data(), inputs.data(), sum.data());
    records.add_to_sum();
    return sum;
  };
  CHECK(clipped({}) == std::vector<float>{1, 1, 0.5F});
  CHECK(clipped({{2, 1}}) == std::vector<float>{0, 0, 1.5F});
}

TEST_CASE("a norm is right where a float's square would overflow or vanish") {
  const std::vector<float> inputs{1e30F};
  const std::vector<float> deltas{1e-25F};
  std::vector<float> sum(2);
  example_gradients records(1, {.norm = 1}, sum);
  records.record_dense({1, 1, 1}, deltas.data(), inputs.data(), sum.data());
  records.add_to_sum();
  CHECK(sum[0] == doctest::Approx(1));
}

TEST_CASE("a transposed block is added in the target's order") {
  const float nan = std::numeric_limits<float>::quiet_NaN();
  const std::vector<float> gradients{1, 2, 3, 4, 5, 6, nan, 1, 1, 1, 1, 1};
  std::vector<float> sum{10, 0, 0, 0, 20, 0};
  example_gradients records(2, {.norm = 100}, sum);
  records.record({gradients.data(), 6, 6, sum.data(), 2});
  records.add_to_sum();
  CHECK(sum == std::vector<float>{11, 4, 2, 5, 23, 6});
}
