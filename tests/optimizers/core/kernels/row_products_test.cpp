#include "optimizers/core/kernels/row_products.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "messages/types/random.hpp"

using namespace starling::optimizers::kernels;

TEST_CASE("products of windows are sums of products, whatever their sizes") {
  starling::messages::random_source random(5);
  for (int turn = 0; turn < 200; ++turn) {
    CAPTURE(turn);
    const std::size_t pixels = 1 + random.below(300);
    const std::size_t outputs = 1 + random.below(70);
    windows x{.first = {},
              .pieces = 1 + random.below(4),
              .length = 1 + random.below(30),
              .stride = 31 + random.below(5)};
    const std::size_t inputs = x.pieces * x.length;
    const auto whole = [&](std::size_t count) {  // whose sums are exact
      std::vector<float> all(count);
      for (float& v : all) v = static_cast<float>(random.below(9)) - 4;
      return all;
    };
    const auto numbers = whole(1'000);
    std::vector<const float*> first(pixels);
    for (auto& p : first) p = numbers.data() + random.below(800);
    x.first = first;
    const auto w = whole(inputs * outputs);
    const auto b = whole(outputs);
    const auto d = whole(pixels * outputs);
    std::vector<float> y(pixels * outputs);
    auto gradient = whole(inputs * outputs);
    auto expected_gradient = gradient;
    auto sums = whole(outputs);
    auto expected_sums = sums;
    std::vector<float> expected(pixels * outputs);
    for (std::size_t p = 0; p < pixels; ++p) {
      for (std::size_t o = 0; o < outputs; ++o) {
        expected[p * outputs + o] = b[o];
        expected_sums[o] += d[p * outputs + o];
        for (std::size_t i = 0; i < inputs; ++i) {
          const float in = first[p][i / x.length * x.stride + i % x.length];
          expected[p * outputs + o] += in * w[i * outputs + o];
          expected_gradient[i * outputs + o] += in * d[p * outputs + o];
        }
      }
    }
    multiply_windows(x, w.data(), outputs, b.data(), y.data());
    CHECK(y == expected);
    add_window_gradient(x, d.data(), outputs, gradient.data());
    CHECK(gradient == expected_gradient);
    add_rows(d.data(), pixels, outputs, sums.data());
    CHECK(sums == expected_sums);
  }
}

TEST_CASE("a transposed matrix has its rows as columns, and leaves the gaps between rows alone") {
  for (const std::size_t rows : {1U, 4U, 11U}) {
    for (const std::size_t columns : {3U, 8U, 9U}) {
      std::vector<float> x(rows * 10), found(columns * 12, -1), expected = found;
      for (std::size_t i = 0; i < rows; ++i) {
        for (std::size_t j = 0; j < columns; ++j) {
          expected[j * 12 + i] = x[i * 10 + j] = static_cast<float>(i * 10 + j);
        }
      }
      transpose({x.data(), rows, columns, 10}, found.data(), 12);
      CHECK(found == expected);
    }
  }
}
