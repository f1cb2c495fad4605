#pragma once

#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/kernels/matrix_product.hpp"
#include "optimizers/core/kernels/product_path.hpp"

// The products of a layer that applies one matrix of weights to many rows.

namespace starling::optimizers::kernels {

/// The path for `model.precision: bf16`: `bf16_native` if the processor has it, else `float32`.
product_path fastest_bf16_path();
/// For people: "float32", "bfloat16 (AVX-512 BF16)" or "bfloat16 (emulated)".
const char* name_of(product_path path);

/// Computes `what`, whose scale must be 1. Unless it adds, each row starts as `bias` (null: zeros).
/// Throws: std::bad_optional_access for `bf16_native` on a processor without it.
void multiply_on_path(product_path path, const matrix_product& what, const float* bias = nullptr);

/// y = x w + b. The parameters are w (inputs × outputs) and then b; x and y have a row per example.
class affine_map {
 public:
  affine_map(product_path path, dense_shape shape, const float* parameters)
      : path_(path), shape_(shape), parameters_(parameters) {}

  void forward(const float* x, float* y) const;
  /// Adds to `gradient`, which is laid out as the parameters, and sets `x_deltas` unless null.
  void backward(const float* x, const float* y_deltas, float* gradient, float* x_deltas) const;

 private:
  product_path path_;
  dense_shape shape_;
  const float* parameters_;
};

}  // namespace starling::optimizers::kernels
