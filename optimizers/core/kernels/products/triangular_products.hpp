#pragma once

#include <cstddef>

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers::kernels {

/// The products of causal attention, which skip most of what lies above the diagonal.
///
/// Shape: a triangle is side × side and contiguous; all other matrices are side × width.
class triangular_products {
 public:
  /// `scratch`: 2 × side × width numbers.
  triangular_products(std::size_t side, std::size_t width, float* scratch);

  /// triangle = a bᵀ, up to the diagonal. What is above it is unspecified.
  void dot_rows(const matrix& a, const matrix& b, float* triangle) const;
  /// y = triangle x, into rows that begin `apart` numbers apart. Requires zeros above the diagonal.
  void multiply(const float* triangle, const matrix& x, float* y, std::size_t apart) const;
  /// The same with the triangle transposed.
  void multiply_transposed(const float* triangle, const matrix& x, float* y,
                           std::size_t apart) const;

 private:
  std::size_t side_;
  std::size_t width_;
  float* scratch_;
};

}  // namespace starling::optimizers::kernels
