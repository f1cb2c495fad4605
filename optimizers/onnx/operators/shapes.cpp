#include "optimizers/onnx/operators/shapes.hpp"

#include <algorithm>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"

namespace starling::optimizers {

namespace {

/// Takes numbers from where `strides` say, for each place of a shape.
onnx_tensor picked(const onnx_tensor& from, const onnx_shape& shape, const signed_strides& strides,
                   std::ptrdiff_t first = 0) {
  onnx_tensor out = zeros_like(from, shape);
  const strided_walk walk(shape, strides, strides);
  const auto length = walk.run_length(), step = walk.a_step();
  const auto copy = [&](const auto& in, auto& to) {
    walk.for_each_run([&](std::ptrdiff_t position, std::ptrdiff_t at, std::ptrdiff_t /*same*/) {
      const auto* source = in.data() + (first + at);
      auto* target = to.data() + position;
      for (std::ptrdiff_t i = 0; i < length; ++i) target[i] = source[i * step];
    });
  };
  visit_elements(copy, from, out);
  return out;
}

onnx_tensor in_shape(onnx_tensor from, onnx_shape shape) {
  if (numbers_in(shape) != from.size()) throw std::runtime_error("a shape has other numbers");
  from.shape = std::move(shape);
  return from;
}

onnx_tensor reshape(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  onnx_shape shape = c.wholes_or_input("shape", 1);
  const bool zeros = c.whole("allowzero", 0) != 0;
  std::size_t known = 1;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    if (shape[i] == 0 && !zeros && i < from.shape.size()) shape[i] = from.shape[i];
    if (shape[i] > 0) known *= static_cast<std::size_t>(shape[i]);
  }
  const auto open = std::ranges::find(shape, -1);
  if (open != shape.end()) *open = static_cast<std::int64_t>(known == 0 ? 0 : from.size() / known);
  return in_shape(from, shape);
}

onnx_tensor constant_of_shape(const onnx_call& c) {
  const auto given = c.node.attributes.find("value");
  onnx_tensor value = given == c.node.attributes.end() ? real_tensor({}) : given->second.tensor;
  return expanded(in_shape(std::move(value), {}), c.at(0).wholes);
}

onnx_tensor flatten(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto rank = static_cast<std::int64_t>(from.shape.size());
  auto axis = c.whole("axis", 1);
  if (axis < 0) axis += rank;
  if (axis < 0 || axis > rank) throw std::runtime_error("Flatten: there is no such axis");
  const auto rows = std::accumulate(from.shape.begin(), from.shape.begin() + axis, std::int64_t{1},
                                    std::multiplies<>());
  const auto columns = std::accumulate(from.shape.begin() + axis, from.shape.end(), std::int64_t{1},
                                       std::multiplies<>());
  return in_shape(from, {rows, columns});
}

onnx_tensor transpose(const onnx_call& c) {
  onnx_shape usual(c.at(0).shape.size());
  std::iota(usual.rbegin(), usual.rend(), 0);
  return transposed(c.at(0), c.wholes("perm", usual));
}

onnx_tensor squeeze(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto axes = c.wholes_or_input("axes", 1);
  std::vector<bool> leaves(from.shape.size());
  for (const auto axis : axes) leaves[axis_of(axis, from.shape.size())] = true;
  onnx_shape shape;
  for (std::size_t i = 0; i < from.shape.size(); ++i) {
    if (axes.empty() ? from.shape[i] != 1 : !leaves[i]) shape.push_back(from.shape[i]);
  }
  return in_shape(from, shape);
}

onnx_tensor unsqueeze(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto axes = c.wholes_or_input("axes", 1);
  const std::size_t rank = from.shape.size() + axes.size();
  std::vector<bool> added(rank);
  for (const auto axis : axes) added[axis_of(axis, rank)] = true;
  onnx_shape shape;
  for (std::size_t i = 0, next = 0; i < rank; ++i) {
    shape.push_back(added[i] || next == from.shape.size() ? 1 : from.shape[next++]);
  }
  return in_shape(from, shape);
}

onnx_tensor concat(const onnx_call& c) {
  onnx_shape shape = c.at(0).shape;
  const std::size_t axis = axis_of(c.whole("axis", 0), shape.size());
  std::int64_t together = 0;
  shape[axis] = 0;
  for (std::size_t i = 0; i < c.inputs.size(); ++i) {
    onnx_shape alike = c.at(i).shape;
    if (alike.size() == shape.size()) together += std::exchange(alike[axis], 0);
    if (alike != shape) throw std::runtime_error("Concat joins unlike tensors");
    require_same_type(c, c.at(0), c.at(i));
  }
  shape[axis] = together;
  const auto layout = layout_around(shape, axis);
  onnx_tensor out = zeros_like(c.at(0), std::move(shape));
  std::size_t offset = 0;
  const auto append = [&](const auto& in, auto& to) {
    if (in.empty()) return;
    const std::size_t length = in.size() / layout.outer;
    for (std::size_t o = 0; o < layout.outer; ++o) {
      auto* target = to.data() + o * layout.size * layout.inner + offset;
      for (std::size_t k = 0; k < length; ++k) target[k] = in[o * length + k];
    }
    offset += length;
  };
  for (std::size_t i = 0; i < c.inputs.size(); ++i) visit_elements(append, c.at(i), out);
  return out;
}

onnx_tensor slice(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto starts = c.wholes_or_input("starts", 1);
  const auto ends = c.wholes_or_input("ends", 2);
  onnx_shape axes = c.wholes_or_input("axes", 3);
  const onnx_shape steps = c.has(4) ? c.at(4).wholes : onnx_shape(starts.size(), 1);
  if (axes.empty()) {
    axes.resize(starts.size());
    std::iota(axes.begin(), axes.end(), 0);
  }
  if (ends.size() != starts.size() || axes.size() != starts.size() ||
      steps.size() != starts.size()) {
    throw std::runtime_error("Slice: its inputs have other sizes");
  }
  onnx_shape shape = from.shape;
  auto strides = broadcast_strides(from.shape, from.shape.size());
  std::vector<bool> sliced(shape.size());
  std::ptrdiff_t first = 0;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::size_t axis = axis_of(axes[i], shape.size());
    const auto size = from.shape[axis];
    if (steps[i] == 0) throw std::runtime_error("Slice: a step of 0");
    if (sliced[axis]) throw std::runtime_error("Slice: an axis occurs twice");
    sliced[axis] = true;
    if (size == 0) continue;
    const auto step = std::clamp(steps[i], -size, size);
    const auto bound = [&](std::int64_t x) {
      if (x < 0) x += size;
      return step > 0 ? std::clamp<std::int64_t>(x, 0, size)
                      : std::clamp<std::int64_t>(x, -1, size - 1);
    };
    const auto begin = std::max<std::int64_t>(0, bound(starts[i])), end = bound(ends[i]);
    const auto length =
        step > 0 ? (end - begin + step - 1) / step : (begin - end - step - 1) / -step;
    shape[axis] = std::max<std::int64_t>(0, length);
    if (from.size() == 0) continue;  // its strides may have overflowed
    first += begin * strides[axis];
    strides[axis] *= step;
  }
  return picked(from, shape, strides, first);
}

onnx_tensor cast(const onnx_call& c) {
  constexpr std::int64_t int32_type = 6;
  const auto to = c.whole("to", 1);
  if (to == int32_type) return converted(c.at(0), onnx_element::int64);
  for (const auto type : {onnx_element::float32, onnx_element::uint8, onnx_element::int64,
                          onnx_element::boolean, onnx_element::float64}) {
    if (to != static_cast<std::int64_t>(type)) continue;
    const bool narrows = type == onnx_element::float64 && c.float32_only;
    return converted(c.at(0), narrows ? onnx_element::float32 : type);
  }
  throw std::runtime_error("Cast to another type");
}

onnx_tensor constant(const onnx_call& c) {
  for (const auto& [name, value] : c.node.attributes) {
    if (name == "value") return value.tensor;
    if (name == "value_float") return {{}, {value.real}, {}, false};
    if (name == "value_int") return {{}, {}, {value.whole}, true};
    if (name == "value_ints") {
      return {{static_cast<std::int64_t>(value.wholes.size())}, {}, value.wholes, true};
    }
  }
  throw std::runtime_error("Constant holds something else than numbers");
}

onnx_tensor shape_itself(const onnx_call& c) {
  const auto& shape = c.at(0).shape;
  const auto rank = static_cast<std::int64_t>(shape.size());
  const auto bound = [&](const char* name, std::int64_t usual) {
    const auto at = c.whole(name, usual);
    return std::clamp<std::int64_t>(at < 0 ? at + rank : at, 0, rank);
  };
  const auto first = bound("start", 0), last = std::max(first, bound("end", rank));
  return {{last - first}, {}, {shape.begin() + first, shape.begin() + last}, true};
}

onnx_tensor expand(const onnx_call& c) {
  return expanded(c.at(0), common_shape(c.at(0).shape, c.at(1).wholes));
}

}  // namespace

onnx_shape common_shape(const onnx_shape& a, const onnx_shape& b) {
  onnx_shape out(std::max(a.size(), b.size()), 1);
  for (std::size_t i = 1; i <= out.size(); ++i) {
    const std::int64_t x = i <= a.size() ? a[a.size() - i] : 1;
    const std::int64_t y = i <= b.size() ? b[b.size() - i] : 1;
    if (x != y && x != 1 && y != 1) throw std::runtime_error("two shapes do not go together");
    out[out.size() - i] = x == 1 ? y : x;
  }
  return out;
}

onnx_tensor expanded(const onnx_tensor& from, const onnx_shape& shape) {
  if (from.shape == shape) return from;
  return picked(from, shape, broadcast_strides(from.shape, shape.size()));
}

onnx_tensor transposed(const onnx_tensor& from, const onnx_shape& order) {
  if (order.size() != from.shape.size())
    throw std::runtime_error("Transpose: another number of axes");
  const auto own = broadcast_strides(from.shape, from.shape.size());
  onnx_shape shape;
  signed_strides strides;
  std::vector<bool> used(own.size());
  for (const auto axis : order) {
    if (used[axis_of(axis, own.size())])
      throw std::runtime_error("Transpose: an axis stands twice");
    used[axis_of(axis, own.size())] = true;
    shape.push_back(from.shape[axis_of(axis, own.size())]);
    strides.push_back(own[axis_of(axis, own.size())]);
  }
  return picked(from, shape, strides);
}

onnx_table shape_operations() {
  return {{"Reshape", reshape}, {"Flatten", flatten},     {"Transpose", transpose},
          {"Squeeze", squeeze}, {"Unsqueeze", unsqueeze}, {"Concat", concat},
          {"Slice", slice},     {"Cast", cast},           {"Constant", constant},
          {"Expand", expand},   {"Shape", shape_itself},  {"ConstantOfShape", constant_of_shape}};
}

}  // namespace starling::optimizers
