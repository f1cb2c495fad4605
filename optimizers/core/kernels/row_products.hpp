#pragma once

#include <cstddef>
#include <span>

// Products of many short rows that lie anywhere in memory with one small matrix: what a convolution
// is made of, without copying the pixels that each output sees next to each other.

namespace starling::optimizers::kernels {

/// Where the numbers of one output pixel's window lie: for each pixel its first number, from which
/// `pieces` runs of `length` numbers begin `stride` numbers apart.
struct windows {
  std::span<const float* const> first;  ///< Shape: pixels.
  std::size_t pieces = 1;               ///< Rows of the window.
  std::size_t length = 0;               ///< Numbers in a row of it.
  std::size_t stride = 0;               ///< From one row to the next.
};

/// y = x w + b.  Shapes: x pixels × (pieces · length), w (pieces · length) × outputs, b outputs
/// (null: zeros), y pixels × outputs; row-major.
void multiply_windows(const windows& x, const float* w, std::size_t outputs, const float* b,
                      float* y);

/// w += xᵀ d.  Shapes: as above; d pixels × outputs.
void add_window_gradient(const windows& x, const float* d, std::size_t outputs, float* w);

/// Rows of `columns` numbers that begin `apart` numbers apart.
struct matrix {
  const float* numbers = nullptr;
  std::size_t rows = 0;
  std::size_t columns = 0;
  std::size_t apart = 0;
};
/// As above, of such rows.  Shapes: w columns × outputs, d and y rows × outputs.
void multiply_matrix(const matrix& x, const float* w, std::size_t outputs, const float* b,
                     float* y);
/// y = x w, into rows that begin `apart` numbers apart.
void multiply_into_columns(const matrix& x, const float* w, std::size_t outputs, float* y,
                           std::size_t apart);
void add_matrix_gradient(const matrix& x, const float* d, std::size_t outputs, float* w);
/// Into rows that begin `apart` numbers apart.
void copy_columns(const matrix& from, float* to, std::size_t apart);
/// Shape of `to`: columns × rows.
void transpose(const matrix& x, float* to);
/// The same into rows that begin `apart` numbers apart.
void transpose(const matrix& x, float* to, std::size_t apart);

/// sums += each of the rows.  Shapes: rows count × columns, sums columns.
void add_rows(const float* rows, std::size_t count, std::size_t columns, float* sums);

}  // namespace starling::optimizers::kernels
