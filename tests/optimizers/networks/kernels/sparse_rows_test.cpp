#include "optimizers/networks/kernels/sparse_rows.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers::kernels;

namespace {

std::vector<float> sparse_product(const sparse_rows& a, const std::vector<float>& x,
                                  std::size_t length) {
  std::vector<float> y((a.starts.size() - 1) * length);
  std::vector<const float*> from;
  std::vector<float*> to;
  for (std::size_t at = 0; at < x.size(); at += length) from.push_back(&x[at]);
  for (std::size_t at = 0; at < y.size(); at += length) to.push_back(&y[at]);
  add_sparse_product(a, {from}, length, {to});
  return y;
}

}  // namespace

TEST_CASE("a sparse product has the bits of the dense one, also when it is transposed") {
  starling::messages::random_source random(11);
  sparse_rows a, transposed;  // reused, as a caller would
  for (int turn = 0; turn < 60; ++turn) {
    CAPTURE(turn);
    const std::size_t rows = 1 + random.below(20), columns = 1 + random.below(140);
    const std::size_t length = 1 + random.below(400);
    auto numbers = normal_numbers(rows * columns, random);
    for (float& one : numbers) one = random.below(4) == 0 ? one : 0;
    const matrix dense{numbers.data(), rows, columns, columns};
    compress(dense, a);
    CHECK(numbers.size() - a.starts.back() ==
          static_cast<std::size_t>(std::count(numbers.begin(), numbers.end(), 0.0F)));
    const auto x = normal_numbers(columns * length, random);
    std::vector<float> y(rows * length), back(x.size());
    multiply_matrix(dense, x.data(), length, nullptr, y.data());
    CHECK(sparse_product(a, x, length) == y);
    transpose(a, columns, transposed);
    add_matrix_gradient(dense, y.data(), length, back.data());
    CHECK(sparse_product(transposed, y, length) == back);
  }
}
