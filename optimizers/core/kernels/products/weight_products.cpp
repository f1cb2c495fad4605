#include "optimizers/core/kernels/products/weight_products.hpp"

#include <algorithm>

#include "optimizers/core/kernels/products/bf16_tile.hpp"
#include "optimizers/core/kernels/products/blocked_product.hpp"
#include "optimizers/core/kernels/products/float_tile.hpp"
#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers::kernels {

namespace {

/// Packing does not pay for a product that has a shorter side.
constexpr std::size_t packed_side_min = 48;

tile_kernel kernel_of(product_path path) {
  if (path == product_path::bf16_native) return native_bf16_kernel().value();
  if (path == product_path::bf16_portable) return portable_bf16_kernel();
  return float_tile_kernel();
}

/// False if the product is large, or of a form that row_products.hpp does not have.
bool done_without_packing(const matrix_product& what, const float* bias) {
  const product_shape& s = what.shape;
  if (what.b_transposed || std::min({s.rows, s.columns, s.depth}) >= packed_side_min) return false;
  if (what.a_transposed != what.adds) return false;
  if (what.adds) {
    add_matrix_gradient({what.a, s.depth, s.rows, s.rows}, what.b, s.columns, what.c);
  } else {
    multiply_matrix({what.a, s.rows, s.depth, s.depth}, what.b, s.columns, bias, what.c);
  }
  return true;
}

}  // namespace

product_path fastest_bf16_path() {
  return native_bf16_kernel() ? product_path::bf16_native : product_path::float32;
}

const char* name_of(product_path path) {
  if (path == product_path::bf16_native) return "bfloat16 (AVX-512 BF16)";
  if (path == product_path::bf16_portable) return "bfloat16 (emulated)";
  return "float32";
}

void multiply_on_path(product_path path, const matrix_product& what, const float* bias) {
  if (path == product_path::float32 && done_without_packing(what, bias)) return;
  multiply_blocked(kernel_of(path), what, bias);
}

void affine_map::forward(const float* x, float* y) const {
  const auto [rows, inputs, outputs] = shape_;
  multiply_on_path(path_, {.shape = {rows, outputs, inputs}, .a = x, .b = parameters_, .c = y},
                   parameters_ + inputs * outputs);
}

void affine_map::backward(const float* x, const float* y_deltas, float* gradient,
                          float* x_deltas) const {
  const auto [rows, inputs, outputs] = shape_;
  multiply_on_path(path_, {.shape = {inputs, outputs, rows},
                           .a = x,
                           .b = y_deltas,
                           .c = gradient,
                           .a_transposed = true,
                           .adds = true});
  add_rows(y_deltas, rows, outputs, gradient + inputs * outputs);
  if (x_deltas == nullptr) return;
  multiply_on_path(path_, {.shape = {rows, inputs, outputs},
                           .a = y_deltas,
                           .b = parameters_,
                           .c = x_deltas,
                           .b_transposed = true});
}

}  // namespace starling::optimizers::kernels
