#pragma once

#include <cstddef>

namespace starling::optimizers {

/// A matrix of float64 whose element (i, k) is `data[i * row_step + k * inner_step]`.
struct strided_matrix {
  const double* data = nullptr;
  std::size_t rows = 0;
  std::size_t inner = 0;
  std::size_t row_step = 0;
  std::size_t inner_step = 1;
};

/// to = a b.  Shapes: b inner × columns and to rows × columns, both row-major.
///
/// The order of the additions is fixed, so the bits depend on no BLAS kernel, only on whether the
/// processor fuses multiplication and addition.
void multiply_doubles(const strided_matrix& a, const double* b, std::size_t columns, double* to);

/// to += xᵀ diag(weights) x.  Shapes: x rows × columns, to columns × columns, both row-major.
/// Null `weights` are ones. Only one triangle is computed, so the term is exactly symmetric.
void add_gram_matrix(const double* x, const double* weights, std::size_t rows, std::size_t columns,
                     double* to);

}  // namespace starling::optimizers
