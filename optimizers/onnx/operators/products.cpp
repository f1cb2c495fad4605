#include <algorithm>
#include <stdexcept>

#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/onnx/operators/double_product.hpp"
#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

/// a (rows × inner) times b (inner × columns).
void multiply_floats(const float* a, const float* b, std::size_t rows, std::size_t inner,
                     std::size_t columns, float* to) {
  if (rows == 0 || columns == 0) return;
  if (inner == 0) return std::fill_n(to, rows * columns, 0.0F), void();
  kernels::multiply_matrix({a, rows, inner, inner}, b, columns, nullptr, to);
}

onnx_tensor mat_mul(const onnx_call& c) {
  const onnx_tensor& a = c.at(0).whole ? c.reals(0) : c.at(0);
  const onnx_tensor& b = c.at(1);
  require_same_type(c, a, b);
  if (a.shape.empty() || b.shape.empty()) throw std::runtime_error("MatMul: no matrix");
  const bool row = a.shape.size() == 1, column = b.shape.size() == 1;
  const onnx_shape a_stack(a.shape.begin(), a.shape.end() - (row ? 1 : 2));
  const onnx_shape b_stack(b.shape.begin(), b.shape.end() - (column ? 1 : 2));
  if (a.shape.back() != b.shape[b_stack.size()]) {
    throw std::runtime_error("MatMul: the matrices do not go together");
  }
  const auto stack = common_shape(a_stack, b_stack);
  onnx_shape shape = stack;
  if (!row) shape.push_back(a.shape[a_stack.size()]);
  if (!column) shape.push_back(b.shape.back());
  onnx_tensor out = zeros_like(a, shape);
  if (out.size() == 0) return out;
  const auto rows = static_cast<std::size_t>(row ? 1 : a.shape[a_stack.size()]);
  const auto inner = static_cast<std::size_t>(a.shape.back());
  const auto columns = static_cast<std::size_t>(column ? 1 : b.shape.back());
  const strided_walk walk(stack, broadcast_strides(a_stack, stack.size()),
                          broadcast_strides(b_stack, stack.size()));
  walk.for_each_run([&](std::ptrdiff_t position, std::ptrdiff_t a_at, std::ptrdiff_t b_at) {
    for (std::ptrdiff_t i = 0; i < walk.run_length(); ++i) {
      const auto left = static_cast<std::size_t>(a_at + i * walk.a_step()) * rows * inner;
      const auto right = static_cast<std::size_t>(b_at + i * walk.b_step()) * inner * columns;
      const auto to = static_cast<std::size_t>(position + i) * rows * columns;
      if (a.exact == onnx_element::float64) {
        multiply_doubles({a.doubles.data() + left, rows, inner, inner}, b.doubles.data() + right,
                         columns, out.doubles.data() + to);
      } else {
        multiply_floats(a.numbers.data() + left, b.numbers.data() + right, rows, inner, columns,
                        out.numbers.data() + to);
      }
    }
  });
  return out;
}

onnx_tensor gemm(const onnx_call& c) {
  const auto side = [&](std::size_t i, const char* turned) {
    if (c.reals(i).shape.size() != 2) throw std::runtime_error("Gemm: no matrix");
    return c.whole(turned, 0) != 0 ? transposed(c.at(i), {1, 0}) : c.at(i);
  };
  const onnx_tensor a = side(0, "transA");
  const onnx_tensor b = side(1, "transB");
  if (a.shape[1] != b.shape[0]) throw std::runtime_error("Gemm: the matrices do not go together");
  onnx_tensor out = real_tensor({a.shape[0], b.shape[1]});
  multiply_floats(a.numbers.data(), b.numbers.data(), static_cast<std::size_t>(a.shape[0]),
                  static_cast<std::size_t>(a.shape[1]), static_cast<std::size_t>(b.shape[1]),
                  out.numbers.data());
  const float alpha = c.real("alpha", 1);
  for (float& x : out.numbers) x *= alpha;
  if (!c.has(2)) return out;
  const onnx_tensor more = expanded(c.reals(2), common_shape(c.at(2).shape, out.shape));
  if (more.size() != out.size()) throw std::runtime_error("Gemm: the third input is too large");
  const float beta = c.real("beta", 1);
  for (std::size_t i = 0; i < out.size(); ++i) out.numbers[i] += beta * more.numbers[i];
  return out;
}

}  // namespace

onnx_table product_operations() {
  return {{"MatMul", mat_mul}, {"Gemm", gemm}};
}

}  // namespace starling::optimizers
