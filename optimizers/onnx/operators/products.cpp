#include <algorithm>
#include <stdexcept>

#include "optimizers/kernels/row_products.hpp"
#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

/// a (rows × inner) times b (inner × columns).
void matrix_product(const float* a, const float* b, std::size_t rows, std::size_t inner,
                    std::size_t columns, float* to) {
  if (rows == 0 || columns == 0) return;
  if (inner == 0) return std::fill_n(to, rows * columns, 0.0F), void();
  kernels::multiply_matrix({a, rows, inner, inner}, b, columns, nullptr, to);
}

onnx_tensor mat_mul(const onnx_call& c) {
  onnx_tensor a = c.reals(0);
  onnx_tensor b = c.reals(1);
  const bool row = a.shape.size() == 1, column = b.shape.size() == 1;
  if (row) a.shape.insert(a.shape.begin(), 1);
  if (column) b.shape.push_back(1);
  if (a.shape.size() < 2 || b.shape.size() < 2) throw std::runtime_error("MatMul: no matrix");
  const auto matrix = [](onnx_tensor& t) {
    onnx_shape last(t.shape.end() - 2, t.shape.end());
    t.shape.resize(t.shape.size() - 2);
    return last;
  };
  const auto left = matrix(a), right = matrix(b);
  if (left[1] != right[0]) throw std::runtime_error("MatMul: the matrices do not go together");
  const auto stacks = common_shape(a.shape, b.shape);
  const auto spread = [&](onnx_tensor& t, const onnx_shape& last) {
    auto all = stacks;
    t.shape.insert(t.shape.end(), last.begin(), last.end());
    all.insert(all.end(), last.begin(), last.end());
    t = expanded(t, all);
  };
  spread(a, left);
  spread(b, right);
  onnx_shape shape = stacks;
  if (!row) shape.push_back(left[0]);
  if (!column) shape.push_back(right[1]);
  onnx_tensor out = real_tensor(shape);
  const auto rows = static_cast<std::size_t>(left[0]), inner = static_cast<std::size_t>(left[1]);
  const auto columns = static_cast<std::size_t>(right[1]);
  for (std::size_t i = 0; i < numbers_in(stacks); ++i) {
    matrix_product(a.numbers.data() + i * rows * inner, b.numbers.data() + i * inner * columns,
                   rows, inner, columns, out.numbers.data() + i * rows * columns);
  }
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
  matrix_product(a.numbers.data(), b.numbers.data(), static_cast<std::size_t>(a.shape[0]),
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
