#include "optimizers/onnx/operators/elements.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace starling::optimizers {

onnx_tensor zero_tensor(onnx_element type, onnx_shape shape) {
  onnx_tensor like;
  like.whole = type != onnx_element::float32 && type != onnx_element::float64;
  if (type != onnx_element::float32 && type != onnx_element::int64) like.exact = type;
  return zeros_like(like, std::move(shape));
}

onnx_tensor zeros_like(const onnx_tensor& type, onnx_shape shape) {
  onnx_tensor out{.shape = std::move(shape), .whole = type.whole, .exact = type.exact};
  visit_elements([&](auto& to) { to.resize(numbers_in(out.shape)); }, out);
  return out;
}

std::int64_t truncated_integer(double x) {
  return x > -9e18 && x < 9e18 ? static_cast<std::int64_t>(x) : 0;
}

onnx_tensor converted(const onnx_tensor& from, onnx_element to) {
  onnx_tensor out = zero_tensor(to, from.shape);
  const auto convert = [&](const auto& source) {
    const auto into = [&](auto& target, auto each) {
      std::transform(source.begin(), source.end(), target.begin(), each);
    };
    if (to == onnx_element::float32) {
      into(out.numbers, [](auto x) { return static_cast<float>(x); });
    } else if (to == onnx_element::float64) {
      into(out.doubles, [](auto x) { return static_cast<double>(x); });
    } else if (to == onnx_element::boolean) {
      into(out.wholes, [](auto x) { return x != 0 ? 1 : 0; });
    } else if (from.whole) {
      out.wholes = from.wholes;
    } else {
      into(out.wholes, [](auto x) { return truncated_integer(static_cast<double>(x)); });
    }
  };
  visit_elements(convert, from);
  if (to == onnx_element::uint8) {
    for (auto& x : out.wholes) x = static_cast<std::uint8_t>(x);
  }
  return out;
}

void require_same_type(const onnx_call& call, const onnx_tensor& a, const onnx_tensor& b) {
  if (a.whole ? b.whole : a.element() == b.element()) return;
  throw std::runtime_error(call.node.operation + " mixes types");
}

axis_layout layout_around(const onnx_shape& shape, std::size_t axis) {
  axis_layout out;
  out.size = static_cast<std::size_t>(shape[axis]);
  for (std::size_t i = 0; i < shape.size(); ++i) {
    if (i < axis) out.outer *= static_cast<std::size_t>(shape[i]);
    if (i > axis) out.inner *= static_cast<std::size_t>(shape[i]);
  }
  if (out.inner == 0) out.outer = 0;
  return out;
}

signed_strides broadcast_strides(const onnx_shape& from, std::size_t rank) {
  signed_strides out(rank);
  std::size_t next = 1;
  for (std::size_t i = 1; i <= std::min(rank, from.size()); ++i) {
    const auto size = static_cast<std::size_t>(from[from.size() - i]);
    if (size != 1) out[rank - i] = static_cast<std::ptrdiff_t>(next);
    next *= size;
  }
  return out;
}

strided_walk::strided_walk(const onnx_shape& shape, const signed_strides& a,
                           const signed_strides& b)
    : count_(static_cast<std::ptrdiff_t>(numbers_in(shape))) {
  for (std::size_t i = 0; i < shape.size() && count_ > 0; ++i) {
    if (shape[i] == 1) continue;
    const axis next{shape[i], a[i], b[i]};
    const bool continues = run_.a == next.a * next.size && run_.b == next.b * next.size;
    if (run_.size > 1 && !continues) outer_.push_back(run_);
    run_ = {continues ? run_.size * next.size : next.size, next.a, next.b};
  }
}

}  // namespace starling::optimizers
