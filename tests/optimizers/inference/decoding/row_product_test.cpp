#include "optimizers/inference/decoding/row_product.hpp"

#include <numeric>
#include <vector>

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("the product of a row and a matrix is added, for any number of rows") {
  constexpr std::size_t columns = 19;
  constexpr std::size_t apart = 23;
  for (const std::size_t rows : {1U, 7U, 8U, 21U}) {
    std::vector<float> x(rows);
    std::vector<float> w(rows * apart);
    std::iota(x.begin(), x.end(), -3.0F);  // whole numbers: the sums are exact
    std::iota(w.begin(), w.end(), -50.0F);
    std::vector<float> expected(columns, 1);
    auto found = expected;
    for (std::size_t i = 0; i < rows; ++i) {
      for (std::size_t j = 0; j < columns; ++j) expected[j] += x[i] * w[i * apart + j];
    }
    optimizers::add_row_product(x.data(), {w.data(), rows, columns, apart}, found.data());
    CHECK(found == expected);
  }
}
