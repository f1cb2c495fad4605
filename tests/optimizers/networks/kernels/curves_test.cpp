#include "optimizers/networks/kernels/curves.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <vector>

using namespace starling::optimizers::kernels;

TEST_CASE("x / (1 + exp(-x)), and its slope") {
  const std::vector<float> x{-200, -1, 0, 2, 200};
  const std::vector<float> expected{0, -0.268941F, 0, 1.761594F, 200};
  const std::vector<float> slopes{0, 0.072330F, 0.5F, 1.090784F, 1};
  const std::vector<float> ones(5, 1);
  std::vector<float> y(5);
  silu(x.data(), 5, y.data());
  for (std::size_t i = 0; i < 5; ++i) CHECK(y[i] == doctest::Approx(expected[i]).epsilon(1e-4));
  silu_back(x.data(), ones.data(), 5, y.data());
  for (std::size_t i = 0; i < 5; ++i) CHECK(y[i] == doctest::Approx(slopes[i]).epsilon(1e-4));
}

TEST_CASE("each row is the softmax of what it may see") {
  for (const std::size_t side : {3U, 21U, 40U}) {
    std::vector<float> rows(side * side, 2);
    causal_softmax(rows.data(), side, 0.5F);
    for (std::size_t i = 0; i < side; ++i) {
      for (std::size_t j = 0; j < side; ++j) {
        const double share = j <= i ? 1.0 / static_cast<double>(i + 1) : 0;
        CHECK(static_cast<double>(rows[i * side + j]) == doctest::Approx(share));
      }
    }
  }
  std::vector<float> two{0, 9, std::log(3.0F), 0};
  causal_softmax(two.data(), 2, 1);
  CHECK(two[2] == doctest::Approx(0.75));
}
