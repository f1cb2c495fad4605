#include "optimizers/onnx/operators/shapes.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <stdexcept>
#include <utility>

namespace starling::optimizers {

namespace {

/// Takes numbers from where `strides` say, for each place of a shape.
onnx_tensor picked(const onnx_tensor& from, const onnx_shape& shape,
                   const std::vector<std::ptrdiff_t>& strides, std::ptrdiff_t first = 0) {
  onnx_tensor out{shape, {}, {}, from.whole};
  const std::size_t count = numbers_in(shape);
  if (from.whole) out.wholes.resize(count);
  if (!from.whole) out.numbers.resize(count);
  onnx_shape place(shape.size());
  std::ptrdiff_t at = first;
  for (std::size_t i = 0; i < count; ++i) {
    const auto source = static_cast<std::size_t>(at);
    if (from.whole) out.wholes[i] = from.wholes[source];
    if (!from.whole) out.numbers[i] = from.numbers[source];
    for (std::size_t k = shape.size(); k-- > 0;) {
      at += strides[k];
      if (++place[k] < shape[k]) break;
      at -= strides[k] * shape[k];
      place[k] = 0;
    }
  }
  return out;
}

std::vector<std::ptrdiff_t> signed_strides(const onnx_shape& shape) {
  const auto all = strides_of(shape);
  return {all.begin(), all.end()};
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

onnx_tensor gather(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const onnx_tensor& which = c.at(1);
  const std::size_t axis = axis_of(c.whole("axis", 0), from.shape.size());
  const auto size = from.shape[axis];
  const std::size_t inner = strides_of(from.shape)[axis];
  const std::size_t outer =
      from.size() / std::max<std::size_t>(1, inner * static_cast<std::size_t>(size));
  onnx_tensor out{{from.shape.begin(), from.shape.begin() + static_cast<std::ptrdiff_t>(axis)},
                  {},
                  {},
                  from.whole};
  out.shape.insert(out.shape.end(), which.shape.begin(), which.shape.end());
  out.shape.insert(out.shape.end(), from.shape.begin() + static_cast<std::ptrdiff_t>(axis) + 1,
                   from.shape.end());
  (void)numbers_in(out.shape);
  for (std::size_t o = 0; o < outer; ++o) {
    for (auto i : which.wholes) {
      if (i < 0) i += size;
      if (i < 0 || i >= size)
        throw std::runtime_error("Gather: there is no place " + std::to_string(i));
      const std::size_t at =
          (o * static_cast<std::size_t>(size) + static_cast<std::size_t>(i)) * inner;
      for (std::size_t k = at; k < at + inner; ++k) {
        if (from.whole) out.wholes.push_back(from.wholes[k]);
        if (!from.whole) out.numbers.push_back(from.numbers[k]);
      }
    }
  }
  return out;
}

onnx_tensor concat(const onnx_call& c) {
  onnx_tensor out{c.at(0).shape, {}, {}, c.at(0).whole};
  const std::size_t axis = axis_of(c.whole("axis", 0), out.shape.size());
  const std::size_t inner = strides_of(out.shape)[axis];
  std::int64_t together = 0;
  out.shape[axis] = 0;
  for (std::size_t i = 0; i < c.inputs.size(); ++i) {
    onnx_shape alike = c.at(i).shape;
    if (alike.size() == out.shape.size()) together += std::exchange(alike[axis], 0);
    if (alike != out.shape || c.at(i).whole != out.whole) {
      throw std::runtime_error("Concat joins unlike tensors");
    }
  }
  out.shape[axis] = together;
  const std::size_t outer =
      numbers_in(out.shape) /
      std::max<std::size_t>(1, inner * static_cast<std::size_t>(out.shape[axis]));
  for (std::size_t o = 0; o < outer; ++o) {
    for (std::size_t i = 0; i < c.inputs.size(); ++i) {
      const onnx_tensor& from = c.at(i);
      const auto length =
          static_cast<std::ptrdiff_t>(inner * static_cast<std::size_t>(from.shape[axis]));
      const auto begin = static_cast<std::ptrdiff_t>(o) * length;
      if (from.whole) {
        out.wholes.insert(out.wholes.end(), from.wholes.begin() + begin,
                          from.wholes.begin() + begin + length);
      } else {
        out.numbers.insert(out.numbers.end(), from.numbers.begin() + begin,
                           from.numbers.begin() + begin + length);
      }
    }
  }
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
  auto strides = signed_strides(from.shape);
  std::ptrdiff_t first = 0;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::size_t axis = axis_of(axes[i], shape.size());
    const auto size = from.shape[axis];
    const auto step = steps[i];
    if (step == 0 || step == std::numeric_limits<std::int64_t>::min())
      throw std::runtime_error("Slice: a step of 0");
    const auto bound = [&](std::int64_t x) {
      if (x < 0) x += size;
      return step > 0 ? std::clamp<std::int64_t>(x, 0, size)
                      : std::clamp<std::int64_t>(x, -1, size - 1);
    };
    const auto begin = bound(starts[i]), end = bound(ends[i]);
    const auto length =
        step > 0 ? (end - begin + step - 1) / step : (begin - end - step - 1) / -step;
    shape[axis] = std::max<std::int64_t>(0, length);
    first += begin * strides[axis];
    strides[axis] *= step;
  }
  return picked(from, shape, strides, first);
}

onnx_tensor cast(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto to = c.whole("to", 1);
  onnx_tensor out{from.shape, {}, {}, to != 1 && to != 11};
  if (to != 1 && to != 6 && to != 7 && to != 9 && to != 11)
    throw std::runtime_error("Cast to another type");
  const bool truth = to == 9;
  for (const float x : from.numbers) {
    if (!out.whole) out.numbers.push_back(x);
    if (!out.whole) continue;
    const bool fits = x > -9e18F && x < 9e18F;
    out.wholes.push_back(truth ? (x != 0 ? 1 : 0) : fits ? static_cast<std::int64_t>(x) : 0);
  }
  for (const auto x : from.wholes) {
    if (out.whole) out.wholes.push_back(truth ? (x != 0 ? 1 : 0) : x);
    if (!out.whole) out.numbers.push_back(static_cast<float>(x));
  }
  return out;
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
  const auto own = strides_of(from.shape);
  std::vector<std::ptrdiff_t> strides(shape.size());
  const std::size_t missing = shape.size() - from.shape.size();
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (from.shape[i] != 1) strides[i + missing] = static_cast<std::ptrdiff_t>(own[i]);
  }
  return picked(from, shape, strides);
}

onnx_tensor transposed(const onnx_tensor& from, const onnx_shape& order) {
  if (order.size() != from.shape.size())
    throw std::runtime_error("Transpose: another number of axes");
  const auto own = signed_strides(from.shape);
  onnx_shape shape;
  std::vector<std::ptrdiff_t> strides;
  for (const auto axis : order) {
    shape.push_back(from.shape[axis_of(axis, own.size())]);
    strides.push_back(own[axis_of(axis, own.size())]);
  }
  if (numbers_in(shape) != from.size()) throw std::runtime_error("Transpose: an axis stands twice");
  return picked(from, shape, strides);
}

onnx_table shape_operations() {
  return {{"Reshape", reshape},
          {"Flatten", flatten},
          {"Transpose", transpose},
          {"Squeeze", squeeze},
          {"Gather", gather},
          {"Unsqueeze", unsqueeze},
          {"Concat", concat},
          {"Slice", slice},
          {"Cast", cast},
          {"Constant", constant},
          {"Expand", expand},
          {"Shape", shape_itself},
          {"ConstantOfShape", constant_of_shape}};
}

}  // namespace starling::optimizers
