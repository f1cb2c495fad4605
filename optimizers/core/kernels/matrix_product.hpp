#pragma once

#include <cstddef>

namespace starling::optimizers {

/// Of c = a b: a is rows × depth, b depth × columns.
struct product_shape {
  std::size_t rows = 0;
  std::size_t columns = 0;
  std::size_t depth = 0;
};

/// c = scale · a b, or c += that. All are row-major and contiguous.
struct matrix_product {
  product_shape shape;
  const float* a = nullptr;
  const float* b = nullptr;
  float* c = nullptr;
  bool a_transposed = false;  ///< It is stored as depth × rows.
  bool b_transposed = false;  ///< It is stored as columns × depth.
  bool adds = false;
  float scale = 1;
};

}  // namespace starling::optimizers
