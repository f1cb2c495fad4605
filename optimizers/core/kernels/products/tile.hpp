#pragma once

#include <cstddef>

// The innermost part of a matrix product: a few rows and columns whose sums stay in registers.
// Factors come packed in words of 32 bits, which hold one float32, or two bfloat16 that follow each
// other in a sum. Words are typed as floats, as in halves.hpp.

namespace starling::optimizers::kernels {

constexpr std::size_t tile_rows = 6;
constexpr std::size_t tile_columns_max = 64;
/// Words of each sum in one panel. The left panel stays in the first cache.
constexpr std::size_t panel_depth_max = 256;
/// Words are copied in groups of this size. It divides the columns of every tile.
constexpr std::size_t word_group = 8;

/// With two layouts of a left panel, neither a matrix nor its transpose has to be turned round.
constexpr std::size_t left_by_depth = 0;

/// result = start + left × right.
struct tile {
  const float* left = nullptr;   ///< Shape: tile_rows × depth, or depth × word_group.
  std::size_t left_stride = 0;   ///< From row to row, or `left_by_depth` for the second shape.
  const float* right = nullptr;  ///< Shape: depth × the kernel's columns.
  std::size_t depth = 0;         ///< In words.
  const float* start = nullptr;  ///< May be `result`.
  std::size_t start_stride = 0;  ///< From row to row; 0 repeats one row.
  float* result = nullptr;
  std::size_t result_stride = 0;
};

struct tile_kernel {
  std::size_t columns = 0;
  bool bf16 = false;  ///< Whether a word holds two numbers.
  void (*multiply)(const tile&) = nullptr;
};

}  // namespace starling::optimizers::kernels
