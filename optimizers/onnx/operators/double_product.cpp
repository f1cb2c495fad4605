#include "optimizers/onnx/operators/double_product.hpp"

#include <algorithm>
#include <cstring>
#include <type_traits>
#include <vector>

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
  constexpr std::size_t lanes = std::is_same_v<Pack, double> ? 1 : 4;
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

/// So many rows of a narrow table and their weighted copy stay in the first-level cache.
constexpr std::size_t gram_chunk_rows = 48;

/// Rows of x, the same times their weights, and the sums, all padded to a multiple of 4 columns.
struct gram_chunk {
  double* plain;
  double* weighted;
  double* sums;
  std::size_t width;
  std::size_t rows;
};

/// Adds the chunk's products to 4 × Packs packs of sums, and returns the next column.
template <std::size_t Packs>
[[gnu::always_inline]] inline std::size_t add_gram_tile(const gram_chunk& c, std::size_t row,
                                                        std::size_t column) {
  four_doubles sums[4][Packs] = {};
  for (std::size_t k = 0; k < c.rows; ++k) {
    four_doubles b[Packs];
#pragma GCC unroll 3
    for (std::size_t j = 0; j < Packs; ++j) {
      four_doubles loaded;
      std::memcpy(&loaded, c.weighted + k * c.width + column + 4 * j, sizeof loaded);
      b[j] = loaded;
    }
#pragma GCC unroll 4
    for (std::size_t i = 0; i < 4; ++i) {
      const double factor = c.plain[k * c.width + row + i];
#pragma GCC unroll 3
      for (std::size_t j = 0; j < Packs; ++j) sums[i][j] += factor * b[j];
    }
  }
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i) {
#pragma GCC unroll 3
    for (std::size_t j = 0; j < Packs; ++j) {
      double* to = c.sums + (row + i) * c.width + column + 4 * j;
      four_doubles total;
      std::memcpy(&total, to, sizeof total);
      total += sums[i][j];
      std::memcpy(to, &total, sizeof total);
    }
  }
  return column + 4 * Packs;
}

STARLING_EACH_SET void add_gram_chunk(const double* x, const double* weights, std::size_t columns,
                                      const gram_chunk& chunk) {
  const gram_chunk c = chunk;
  for (std::size_t k = 0; k < c.rows; ++k, x += columns) {
    const double weight = weights == nullptr ? 1 : weights[k];
    std::size_t j = 0;
    for (; j + 4 <= columns; j += 4) {
      four_doubles pack;
      std::memcpy(&pack, x + j, sizeof pack);
      std::memcpy(c.plain + k * c.width + j, &pack, sizeof pack);
      pack *= weight;
      std::memcpy(c.weighted + k * c.width + j, &pack, sizeof pack);
    }
    for (std::size_t rest = 0; rest < columns % 4; ++rest) {
      c.plain[k * c.width + j + rest] = x[j + rest];
      c.weighted[k * c.width + j + rest] = x[j + rest] * weight;
    }
  }
  for (std::size_t row = 0; row < c.width; row += 4) {
    std::size_t column = row;
    while (column + 12 <= c.width && column + 16 != c.width) {
      column = add_gram_tile<3>(c, row, column);
    }
    while (column + 8 <= c.width) column = add_gram_tile<2>(c, row, column);
    if (column < c.width) add_gram_tile<1>(c, row, column);
  }
}

}  // namespace

void add_gram_matrix(const double* x, const double* weights, std::size_t rows, std::size_t columns,
                     double* to) {
  const std::size_t width = (columns + 3) / 4 * 4, chunk_size = gram_chunk_rows * width;
  std::vector<double> memory(2 * chunk_size + width * width);
  gram_chunk chunk{memory.data(), memory.data() + chunk_size, memory.data() + 2 * chunk_size, width,
                   0};
  for (std::size_t first = 0; first < rows; first += gram_chunk_rows) {
    chunk.rows = std::min(gram_chunk_rows, rows - first);
    add_gram_chunk(x + first * columns, weights == nullptr ? nullptr : weights + first, columns,
                   chunk);
  }
  for (std::size_t i = 0; i < columns; ++i) {
    for (std::size_t j = 0; j < columns; ++j) {
      to[i * columns + j] += chunk.sums[std::min(i, j) * width + std::max(i, j)];
    }
  }
}

void multiply_doubles(const strided_matrix& a, const double* b, std::size_t columns, double* to) {
  if (columns == 1 && a.inner_step == 1) {
    multiply_double_vector({a, b, columns, to});
  } else {
    multiply_double_panels({a, b, columns, to});
  }
}

}  // namespace starling::optimizers
