#include "optimizers/networks/layers/picture/group_norm.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("each group gets mean 0 and deviation 1, then its scale and shift") {
  const auto out =
      outputs_of(group_norm(2, {1, 2, 4}), {1, 1, 1, 1, 0, 0, 0, 5}, {1, 1, 10, 20, 3, 3, 10, 20});
  const std::vector<float> expected{-1, -1, -1, 6, 1, 1, -1, 6};
  for (std::size_t i = 0; i < out.size(); ++i) {
    CHECK(out[i] == doctest::Approx(expected[i]).epsilon(1e-4));
  }
}

TEST_CASE("the way back through group normalisation agrees with central differences") {
  for (const std::size_t groups : {1U, 2U, 6U}) {
    CHECK(gradient_error(group_norm(groups, {5, 3, 6}), {5, 3, 6}) < 0.02);
  }
}
