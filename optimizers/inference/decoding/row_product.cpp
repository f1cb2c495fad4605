#include "optimizers/inference/decoding/row_product.hpp"

#include <cstddef>

#include "messages/instruction_sets.hpp"

namespace starling::optimizers {

namespace {

STARLING_EACH_SET void add_scaled_rows(const float* x, const kernels::matrix& w,
                                       float* __restrict y) {
  constexpr std::size_t rows_at_once = 8;  // each is a stream for the prefetcher
  const std::size_t apart = w.apart;
  const std::size_t columns = w.columns;
  std::size_t row = 0;
  for (; row + rows_at_once <= w.rows; row += rows_at_once) {
    const float* const first = w.numbers + row * apart;
    for (std::size_t column = 0; column < columns; ++column) {
      float sum = y[column];
      for (std::size_t k = 0; k < rows_at_once; ++k) sum += x[row + k] * first[k * apart + column];
      y[column] = sum;
    }
  }
  for (; row < w.rows; ++row) {
    const float* const first = w.numbers + row * apart;
    for (std::size_t column = 0; column < columns; ++column) y[column] += x[row] * first[column];
  }
}

}  // namespace

void add_row_product(const float* x, const kernels::matrix& w, float* y) {
  add_scaled_rows(x, w, y);
}

}  // namespace starling::optimizers
