#include "optimizers/core/kernels/products/triangular_products.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers::kernels;

TEST_CASE("triangular products are whole products, with zeros above the diagonal") {
  starling::messages::random_source random(7);
  for (const std::size_t side : {1U, 5U, 16U, 17U, 50U}) {
    for (const std::size_t width : {3U, 32U}) {
      CAPTURE(side);
      CAPTURE(width);
      const auto a = small_integers(side * width, random);
      const auto b = small_integers(side * width, random);
      const matrix rows{b.data(), side, width, width};
      std::vector<float> scratch(2 * side * width), triangle(side * side), y(side * width);
      const triangular_products causal(side, width, scratch.data());
      causal.dot_rows({a.data(), side, width, width}, rows, triangle.data());
      auto expected =
          plain_product({{side, side, width}, a.data(), b.data(), nullptr, false, true});
      for (std::size_t i = 0; i < side; ++i) {
        for (std::size_t j = i + 1; j < side; ++j)
          expected[i * side + j] = triangle[i * side + j] = 0;
      }
      CHECK(triangle == expected);
      causal.multiply(triangle.data(), rows, y.data(), width);
      CHECK(y == plain_product({{side, width, side}, triangle.data(), b.data()}));
      causal.multiply_transposed(triangle.data(), rows, y.data(), width);
      CHECK(y == plain_product({{side, width, side}, triangle.data(), b.data(), nullptr, true}));
    }
  }
}
