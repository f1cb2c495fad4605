#pragma once

// What operators share in order to work on every element type.

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <vector>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// Calls `visit` with the vector that holds the elements of `first`, and the vectors of the same
/// type in the other tensors.
template <class Visit, class First, class... Others>
void visit_elements(const Visit& visit, First& first, Others&... others) {
  if (first.exact == onnx_element::float64) {
    visit(first.doubles, others.doubles...);
  } else if (first.whole) {
    visit(first.wholes, others.wholes...);
  } else {
    visit(first.numbers, others.numbers...);
  }
}

onnx_tensor zero_tensor(onnx_element type, onnx_shape shape);
/// Zeros with the element type of `type`.
onnx_tensor zeros_like(const onnx_tensor& type, onnx_shape shape);
/// Reals become integers by truncation, and 0 if they are NaN or out of range.
onnx_tensor converted(const onnx_tensor& from, onnx_element to);
std::int64_t truncated_integer(double x);

/// Throws: std::runtime_error unless both are float32, both float64 or both integers.
void require_same_type(const onnx_call& call, const onnx_tensor& a, const onnx_tensor& b);

/// a + b. Integers wrap around, so that no file can cause undefined behaviour.
template <class Number>
Number wrapping_sum(Number a, Number b) {
  if constexpr (std::is_integral_v<Number>) {
    return static_cast<Number>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
  } else {
    return a + b;
  }
}

/// A tensor seen as outer × size × inner around one axis.
struct axis_layout {
  std::size_t outer = 1;
  std::size_t size = 1;
  std::size_t inner = 1;
};
/// `outer` is 0 where one of the other axes is empty.
axis_layout layout_around(const onnx_shape& shape, std::size_t axis);

using signed_strides = std::vector<std::ptrdiff_t>;
/// The strides that read a row-major tensor as one of a shape with `rank` axes, by broadcasting.
signed_strides broadcast_strides(const onnx_shape& from, std::size_t rank);

/// Walks a shape in row-major order together with two strided operands. Axes are merged where both
/// allow it, so that the innermost run is as long as possible.
class strided_walk {
 public:
  strided_walk(const onnx_shape& shape, const signed_strides& a, const signed_strides& b);

  [[nodiscard]] std::ptrdiff_t run_length() const { return run_.size; }
  [[nodiscard]] std::ptrdiff_t a_step() const { return run_.a; }
  [[nodiscard]] std::ptrdiff_t b_step() const { return run_.b; }

  /// Calls visit(position, a, b) with the offsets at which each run begins.
  template <class Visit>
  void for_each_run(const Visit& visit) const {
    std::vector<std::ptrdiff_t> index(outer_.size());
    std::ptrdiff_t a = 0;
    std::ptrdiff_t b = 0;
    for (std::ptrdiff_t position = 0; position < count_; position += run_.size) {
      visit(position, a, b);
      for (std::size_t k = outer_.size(); k-- > 0;) {
        a += outer_[k].a;
        b += outer_[k].b;
        if (++index[k] < outer_[k].size) break;
        a -= outer_[k].a * outer_[k].size;
        b -= outer_[k].b * outer_[k].size;
        index[k] = 0;
      }
    }
  }

 private:
  struct axis {
    std::ptrdiff_t size = 1;
    std::ptrdiff_t a = 0;
    std::ptrdiff_t b = 0;
  };
  std::ptrdiff_t count_;
  std::vector<axis> outer_;
  axis run_;
};

}  // namespace starling::optimizers
