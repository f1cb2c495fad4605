#include "optimizers/onnx/operators/double_product.hpp"

#include <algorithm>
#include <cstring>

#include "messages/instruction_sets.hpp"

namespace starling::optimizers {

namespace {

using four_doubles = double __attribute__((vector_size(4 * sizeof(double))));

struct double_operands {
  strided_matrix a;
  const double* b;
  std::size_t columns;
  double* to;
};

/// Computes Rows × Packs packs of results in registers. A pack that would pass the last column
/// moves back, and so repeats results of its neighbour.
template <class Pack, std::size_t Rows, std::size_t Packs>
[[gnu::always_inline]] inline void double_tile(const double_operands& p, std::size_t row,
                                               std::size_t column) {
  constexpr std::size_t lanes = sizeof(Pack) / sizeof(*p.b);
  std::size_t first[Packs];
#pragma GCC unroll 3
  for (std::size_t j = 0; j < Packs; ++j)
    first[j] = std::min(column + j * lanes, p.columns - lanes);
  Pack sums[Rows][Packs] = {};
  const double* a = p.a.data + row * p.a.row_step;
  for (std::size_t k = 0; k < p.a.inner; ++k) {
    Pack b[Packs];
#pragma GCC unroll 3
    for (std::size_t j = 0; j < Packs; ++j) {
      Pack loaded;
      std::memcpy(&loaded, p.b + k * p.columns + first[j], sizeof loaded);
      b[j] = loaded;
    }
#pragma GCC unroll 8
    for (std::size_t i = 0; i < Rows; ++i) {
      const double factor = a[i * p.a.row_step + k * p.a.inner_step];
#pragma GCC unroll 3
      for (std::size_t j = 0; j < Packs; ++j) sums[i][j] += factor * b[j];
    }
  }
#pragma GCC unroll 8
  for (std::size_t i = 0; i < Rows; ++i) {
#pragma GCC unroll 3
    for (std::size_t j = 0; j < Packs; ++j) {
      const Pack sum = sums[i][j];
      std::memcpy(p.to + (row + i) * p.columns + first[j], &sum, sizeof sum);
    }
  }
}

template <class Pack, std::size_t Rows, std::size_t Packs>
[[gnu::always_inline]] inline void double_panel(const double_operands& p, std::size_t column) {
  std::size_t row = 0;
  for (; row + Rows <= p.a.rows; row += Rows) double_tile<Pack, Rows, Packs>(p, row, column);
  for (; row < p.a.rows; ++row) double_tile<Pack, 1, Packs>(p, row, column);
}

/// A matrix with contiguous rows times a vector: four partial sums per row.
STARLING_EACH_SET void multiply_double_vector(const double_operands& operands) {
  const double_operands p = operands;
  for (std::size_t row = 0; row < p.a.rows; ++row) {
    const double* a = p.a.data + row * p.a.row_step;
    four_doubles sums = {};
    std::size_t k = 0;
    for (; k + 4 <= p.a.inner; k += 4) {
      four_doubles left, right;
      std::memcpy(&left, a + k, sizeof left);
      std::memcpy(&right, p.b + k, sizeof right);
      sums += left * right;
    }
    double sum = (sums[0] + sums[2]) + (sums[1] + sums[3]);
    for (std::size_t rest = 0; rest < p.a.inner % 4; ++rest) sum += a[k + rest] * p.b[k + rest];
    p.to[row] = sum;
  }
}

STARLING_EACH_SET void multiply_double_panels(const double_operands& operands) {
  const double_operands p = operands;  // a copy, which no store can alias
  std::size_t column = 0;
  if (p.columns < 4) {
    for (; column < p.columns; ++column) double_panel<double, 8, 1>(p, column);
  }
  for (; column + 8 < p.columns; column += 12) double_panel<four_doubles, 4, 3>(p, column);
  for (; column < p.columns; column += 4) double_panel<four_doubles, 8, 1>(p, column);
}

}  // namespace

void multiply_doubles(const strided_matrix& a, const double* b, std::size_t columns, double* to) {
  if (columns == 1 && a.inner_step == 1) {
    multiply_double_vector({a, b, columns, to});
  } else {
    multiply_double_panels({a, b, columns, to});
  }
}

}  // namespace starling::optimizers
