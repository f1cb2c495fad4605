#include "optimizers/core/kernels/row_products.hpp"

#include <algorithm>
#include <memory>
#include <type_traits>
#include <vector>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/core/kernels/row_products.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

// Sums that stay in registers: rows × two vectors, beside two vectors of the other factor.
#if HWY_TARGET <= HWY_AVX3
constexpr std::size_t rows_max = 12;  // of 32 registers
#else
constexpr std::size_t rows_max = 6;  // of 16
#endif

/// Rows × Vectors sums of y = x w + b, from column `w`, `b` and `y` point at.
template <std::size_t Rows, std::size_t Vectors, class D>
HWY_INLINE void multiply_tile(D d, const windows& x, std::size_t at, const float* w,
                              std::size_t w_row, std::size_t y_row, const float* b, float* y) {
  const std::size_t lanes = hn::Lanes(d);
  hn::Vec<D> sums[Rows][Vectors];
  for (std::size_t v = 0; v < Vectors; ++v) {
    const auto start = b == nullptr ? hn::Zero(d) : hn::LoadU(d, b + v * lanes);
    for (std::size_t r = 0; r < Rows; ++r) sums[r][v] = start;
  }
  const float* from[Rows];
  for (std::size_t r = 0; r < Rows; ++r) from[r] = x.first[at + r];
  for (std::size_t p = 0; p < x.pieces; ++p) {
    for (std::size_t k = 0; k < x.length; ++k, w += w_row) {
      hn::Vec<D> factor[Vectors];
      for (std::size_t v = 0; v < Vectors; ++v) factor[v] = hn::LoadU(d, w + v * lanes);
      for (std::size_t r = 0; r < Rows; ++r) {
        const auto one = hn::Set(d, from[r][k]);
        for (std::size_t v = 0; v < Vectors; ++v) {
          sums[r][v] = hn::MulAdd(one, factor[v], sums[r][v]);
        }
      }
    }
    for (std::size_t r = 0; r < Rows; ++r) from[r] += x.stride;
  }
  for (std::size_t r = 0; r < Rows; ++r) {
    for (std::size_t v = 0; v < Vectors; ++v) {
      hn::StoreU(sums[r][v], d, y + r * y_row + v * lanes);
    }
  }
}

/// Rows × Vectors sums of w += xᵀ d, over `count` pixels.
template <std::size_t Rows, std::size_t Vectors, class D>
HWY_INLINE void gradient_tile(D d, const float* const* first, std::size_t offset, std::size_t count,
                              const float* deltas, std::size_t deltas_row, std::size_t outputs,
                              float* w) {
  const std::size_t lanes = hn::Lanes(d);
  hn::Vec<D> sums[Rows][Vectors];
  for (std::size_t r = 0; r < Rows; ++r) {
    for (std::size_t v = 0; v < Vectors; ++v) {
      sums[r][v] = hn::LoadU(d, w + r * outputs + v * lanes);
    }
  }
  for (std::size_t i = 0; i < count; ++i, deltas += deltas_row) {
    const float* x = first[i] + offset;
    hn::Vec<D> factor[Vectors];
    for (std::size_t v = 0; v < Vectors; ++v) factor[v] = hn::LoadU(d, deltas + v * lanes);
    for (std::size_t r = 0; r < Rows; ++r) {
      const auto one = hn::Set(d, x[r]);
      for (std::size_t v = 0; v < Vectors; ++v) {
        sums[r][v] = hn::MulAdd(one, factor[v], sums[r][v]);
      }
    }
  }
  for (std::size_t r = 0; r < Rows; ++r) {
    for (std::size_t v = 0; v < Vectors; ++v) {
      hn::StoreU(sums[r][v], d, w + r * outputs + v * lanes);
    }
  }
}

/// Calls tile<Rows> for the `rows` that are left, at most rows_max.
template <std::size_t Rows = rows_max, class Tile>
HWY_INLINE void with_rows(std::size_t rows, const Tile& tile) {
  if constexpr (Rows > 1) {
    if (rows < Rows) return with_rows<Rows - 1>(rows, tile);
  }
  tile(std::integral_constant<std::size_t, Rows>());
}

/// Calls part(tag, vectors, column) until all columns are covered, with vectors as wide as fit.
template <class Part>
HWY_INLINE void over_columns(std::size_t columns, const Part& part) {
  const hn::ScalableTag<float> wide;
  const std::size_t lanes = hn::Lanes(wide);
  std::size_t at = 0;
  for (; at + 2 * lanes <= columns; at += 2 * lanes) {
    part(wide, std::integral_constant<std::size_t, 2>(), at);
  }
  for (; at + lanes <= columns; at += lanes) {
    part(wide, std::integral_constant<std::size_t, 1>(), at);
  }
  const hn::CappedTag<float, 4> narrow;
  for (; at + hn::Lanes(narrow) <= columns; at += hn::Lanes(narrow)) {
    part(narrow, std::integral_constant<std::size_t, 1>(), at);
  }
  const hn::CappedTag<float, 1> one;
  for (; at < columns; ++at) part(one, std::integral_constant<std::size_t, 1>(), at);
}

/// As few tiles as `count` rows need, all as high as the others or one row higher.
template <class Part>
HWY_INLINE void over_rows(std::size_t count, const Part& part) {
  std::size_t tiles = (count + rows_max - 1) / rows_max;
  for (std::size_t at = 0; at < count; --tiles) {
    const std::size_t rows = (count - at + tiles - 1) / tiles;
    part(at, rows);
    at += rows;
  }
}

/// Columns that stand far apart are copied together first: their lines would push each other out of
/// the cache.
constexpr std::size_t near_columns = 64;

/// This thread's, until it asks again; begins with a cache line.
float* room_for(std::size_t count) {
  constexpr std::size_t line = 64;
  thread_local std::vector<float> memory;
  if (memory.size() < count + line) memory.resize(count + line);
  void* first = memory.data();
  std::size_t bytes = memory.size() * sizeof(float);
  return static_cast<float*>(std::align(line, count * sizeof(float), first, bytes));
}

/// So many vectors of each of some rows, one row after the other.
template <std::size_t Vectors, class D>
const float* packed(D d, const float* from, std::size_t rows, std::size_t row) {
  const std::size_t lanes = hn::Lanes(d);
  float* const to = room_for(rows * Vectors * lanes);
  for (std::size_t i = 0; i < rows; ++i) {
    for (std::size_t v = 0; v < Vectors; ++v) {
      hn::StoreU(hn::LoadU(d, from + i * row + v * lanes), d, to + (i * Vectors + v) * lanes);
    }
  }
  return to;
}

void multiply(const windows& x, const float* w, std::size_t outputs, const float* b, float* y,
              std::size_t y_row) {
  const std::size_t inputs = x.pieces * x.length;
  const bool pack = outputs > near_columns && x.first.size() > rows_max;
  // As many rows as stay in the second cache while all columns pass.
  const std::size_t block =
      pack ? std::max<std::size_t>(1, 65'536 / inputs / rows_max) * rows_max : 8 * rows_max;
  const auto part = [&](auto d, auto vectors, std::size_t column, std::size_t begin,
                        std::size_t count) {
    const float* const bias = b == nullptr ? nullptr : b + column;
    const std::size_t wide = vectors() * hn::Lanes(d);
    const float* const own = pack ? packed<vectors()>(d, w + column, inputs, outputs) : w + column;
    const std::size_t row = pack ? wide : outputs;
    over_rows(count, [&](std::size_t at, std::size_t high) {
      at += begin;
      with_rows(high, [&](auto rows) {
        multiply_tile<rows(), vectors()>(d, x, at, own, row, y_row, bias, y + at * y_row + column);
      });
    });
  };
  for (std::size_t begin = 0; begin < x.first.size(); begin += block) {
    const std::size_t count = std::min(block, x.first.size() - begin);
    over_columns(outputs, [&](auto d, auto vectors, std::size_t column) {
      part(d, vectors, column, begin, count);
    });
  }
}

HWY_INLINE void sum_few_rows(const float* rows, std::size_t count, std::size_t columns,
                             float* sums) {
  over_columns(columns, [&](auto d, auto vectors, std::size_t column) {
    constexpr std::size_t n = vectors();
    const std::size_t lanes = hn::Lanes(d);
    hn::Vec<decltype(d)> all[n];
    for (std::size_t v = 0; v < n; ++v) all[v] = hn::LoadU(d, sums + column + v * lanes);
    const float* from = rows + column;
    for (std::size_t i = 0; i < count; ++i, from += columns) {
      for (std::size_t v = 0; v < n; ++v) all[v] = hn::Add(all[v], hn::LoadU(d, from + v * lanes));
    }
    for (std::size_t v = 0; v < n; ++v) hn::StoreU(all[v], d, sums + column + v * lanes);
  });
}

void sum_rows(const float* rows, std::size_t count, std::size_t columns, float* sums) {
  // Wide rows are read a few at a time, so that the processor foresees each of them.
  const std::size_t block = columns > near_columns ? 8 : count;
  for (std::size_t i = 0; i < count; i += block) {
    sum_few_rows(rows + i * columns, std::min(block, count - i), columns, sums);
  }
}

void add_gradient(const windows& x, const float* deltas, std::size_t outputs, float* w) {
  constexpr std::size_t block = 256;  // pixels whose deltas stay in the second cache
  const bool pack = outputs > near_columns;
  for (std::size_t begin = 0; begin < x.first.size(); begin += block) {
    const std::size_t count = std::min(block, x.first.size() - begin);
    over_columns(outputs, [&](auto d, auto vectors, std::size_t column) {
      const std::size_t wide = vectors() * hn::Lanes(d);
      const float* own = deltas + begin * outputs + column;
      if (pack) own = packed<vectors()>(d, own, count, outputs);
      const std::size_t row = pack ? wide : outputs;
      for (std::size_t p = 0; p < x.pieces; ++p) {
        over_rows(x.length, [&](std::size_t k, std::size_t high) {
          with_rows(high, [&](auto rows) {
            gradient_tile<rows(), vectors()>(d, &x.first[begin], p * x.stride + k, count, own, row,
                                             outputs, w + (p * x.length + k) * outputs + column);
          });
        });
      }
    });
  }
}

void copy_rows(const matrix& from, float* to, std::size_t apart) {
  const hn::ScalableTag<float> d;
  const matrix x = from;
  for (std::size_t i = 0; i < x.rows; ++i) {
    const float* const in = x.numbers + i * x.apart;
    float* const out = to + i * apart;
    std::size_t j = 0;
    for (; j + hn::Lanes(d) <= x.columns; j += hn::Lanes(d))
      hn::StoreU(hn::LoadU(d, in + j), d, out + j);
    for (; j < x.columns; ++j) out[j] = in[j];
  }
}

void transpose_matrix(const matrix& from, float* to, std::size_t apart) {
  const matrix x = from;  // a vector store could change a reference, for all the compiler knows
  std::size_t rows = 0;   // of the part that is done in squares of 4 × 4
  std::size_t columns = 0;
#if HWY_TARGET != HWY_SCALAR
  const hn::FixedTag<float, 4> d;
  rows = x.rows / 4 * 4;
  columns = x.columns / 4 * 4;
  for (std::size_t i = 0; i < rows; i += 4) {
    for (std::size_t j = 0; j < columns; j += 4) {
      const float* const in = x.numbers + i * x.apart + j;
      const auto r0 = hn::LoadU(d, in), r1 = hn::LoadU(d, in + x.apart);
      const auto r2 = hn::LoadU(d, in + 2 * x.apart), r3 = hn::LoadU(d, in + 3 * x.apart);
      const auto low02 = hn::InterleaveLower(d, r0, r2), high02 = hn::InterleaveUpper(d, r0, r2);
      const auto low13 = hn::InterleaveLower(d, r1, r3), high13 = hn::InterleaveUpper(d, r1, r3);
      float* const out = to + j * apart + i;
      hn::StoreU(hn::InterleaveLower(d, low02, low13), d, out);
      hn::StoreU(hn::InterleaveUpper(d, low02, low13), d, out + apart);
      hn::StoreU(hn::InterleaveLower(d, high02, high13), d, out + 2 * apart);
      hn::StoreU(hn::InterleaveUpper(d, high02, high13), d, out + 3 * apart);
    }
  }
#endif
  for (std::size_t i = 0; i < x.rows; ++i) {
    for (std::size_t j = i < rows ? columns : 0; j < x.columns; ++j) {
      to[j * apart + i] = x.numbers[i * x.apart + j];
    }
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(multiply);
HWY_EXPORT(add_gradient);
HWY_EXPORT(sum_rows);
HWY_EXPORT(copy_rows);
HWY_EXPORT(transpose_matrix);

void multiply_windows(const windows& x, const float* w, std::size_t outputs, const float* b,
                      float* y) {
  HWY_DYNAMIC_DISPATCH(multiply)(x, w, outputs, b, y, outputs);
}

void add_window_gradient(const windows& x, const float* d, std::size_t outputs, float* w) {
  HWY_DYNAMIC_DISPATCH(add_gradient)(x, d, outputs, w);
}

void copy_columns(const matrix& from, float* to, std::size_t apart) {
  HWY_DYNAMIC_DISPATCH(copy_rows)(from, to, apart);
}

namespace {

windows rows_of(const matrix& x) {
  thread_local std::vector<const float*> first;
  first.resize(x.rows);
  for (std::size_t i = 0; i < x.rows; ++i) first[i] = x.numbers + i * x.apart;
  return {.first = first, .pieces = 1, .length = x.columns, .stride = 0};
}

}  // namespace

void multiply_matrix(const matrix& x, const float* w, std::size_t outputs, const float* b,
                     float* y) {
  multiply_windows(rows_of(x), w, outputs, b, y);
}

void multiply_into_columns(const matrix& x, const float* w, std::size_t outputs, float* y,
                           std::size_t apart) {
  HWY_DYNAMIC_DISPATCH(multiply)(rows_of(x), w, outputs, nullptr, y, apart);
}

void add_matrix_gradient(const matrix& x, const float* d, std::size_t outputs, float* w) {
  add_window_gradient(rows_of(x), d, outputs, w);
}

void transpose(const matrix& x, float* to) {
  transpose(x, to, x.rows);
}

void transpose(const matrix& x, float* to, std::size_t apart) {
  HWY_DYNAMIC_DISPATCH(transpose_matrix)(x, to, apart);
}

void add_rows(const float* rows, std::size_t count, std::size_t columns, float* sums) {
  HWY_DYNAMIC_DISPATCH(sum_rows)(rows, count, columns, sums);
}

}  // namespace starling::optimizers::kernels
#endif
