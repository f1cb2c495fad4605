#pragma once

#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/core/kernels/matrix_product.hpp"

namespace starling::optimizers::kernels {

inline std::vector<float> normal_numbers(std::size_t count, messages::random_source& random) {
  std::vector<float> all(count);
  for (float& one : all) one = static_cast<float>(random.normal());
  return all;
}

/// From -4 to 4: exact in bfloat16, and the sums of their products are exact in float32.
inline std::vector<float> small_integers(std::size_t count, messages::random_source& random) {
  std::vector<float> all(count);
  for (float& one : all) one = static_cast<float>(random.below(9)) - 4;
  return all;
}

/// What `what.c` should become, by the definition and in double precision.
inline std::vector<float> plain_product(const matrix_product& what, const float* bias = nullptr) {
  const product_shape& s = what.shape;
  std::vector<float> c(s.rows * s.columns);
  for (std::size_t i = 0; i < s.rows; ++i) {
    for (std::size_t j = 0; j < s.columns; ++j) {
      double sum = bias == nullptr ? 0 : bias[j];
      if (what.adds) sum = what.c[i * s.columns + j];
      for (std::size_t k = 0; k < s.depth; ++k) {
        const double a = what.a[what.a_transposed ? k * s.rows + i : i * s.depth + k];
        const double b = what.b[what.b_transposed ? j * s.depth + k : k * s.columns + j];
        sum += a * b;
      }
      c[i * s.columns + j] = static_cast<float>(sum);
    }
  }
  return c;
}

}  // namespace starling::optimizers::kernels
