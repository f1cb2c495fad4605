#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"

namespace starling::optimizers {

namespace {

/// Counts a negative index from the end.
std::ptrdiff_t checked_index(const onnx_call& c, std::int64_t index, std::int64_t size) {
  if (index >= -size && index < size) return index < 0 ? index + size : index;
  throw std::runtime_error(c.node.operation + ": there is no place " + std::to_string(index));
}

const onnx_tensor& index_input(const onnx_call& c) {
  if (c.at(1).whole) return c.at(1);
  throw std::runtime_error(c.node.operation + " needs integers as indices");
}

onnx_tensor gather(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const onnx_tensor& which = index_input(c);
  const std::size_t axis = axis_of(c.whole("axis", 0), from.shape.size());
  const auto layout = layout_around(from.shape, axis);
  onnx_shape shape = from.shape;
  shape.insert(shape.erase(shape.begin() + static_cast<std::ptrdiff_t>(axis)), which.shape.begin(),
               which.shape.end());
  onnx_tensor out = zeros_like(from, std::move(shape));
  const auto inner = static_cast<std::ptrdiff_t>(layout.inner);
  const auto copy = [&](const auto& in, auto& to) {
    auto next = to.begin();
    for (std::size_t o = 0; next != to.end(); ++o) {
      const auto* slab = in.data() + o * layout.size * layout.inner;
      for (const auto i : which.wholes) {
        const auto* first = slab + checked_index(c, i, from.shape[axis]) * inner;
        if (inner == 1) {
          *next++ = *first;
        } else {
          next = std::copy_n(first, inner, next);
        }
      }
    }
  };
  visit_elements(copy, from, out);
  return out;
}

onnx_tensor gather_nd(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const onnx_tensor& which = index_input(c);
  const auto batch = c.whole("batch_dims", 0);
  const auto depth = which.shape.empty() ? 0 : which.shape.back();
  if (batch < 0 || batch >= std::ssize(which.shape) || depth < 1 ||
      batch + depth > std::ssize(from.shape) ||
      !std::equal(which.shape.begin(), which.shape.begin() + batch, from.shape.begin())) {
    throw std::runtime_error("GatherND: the indices do not fit the data");
  }
  const auto indexed = from.shape.begin() + batch;
  onnx_shape shape(which.shape.begin(), which.shape.end() - 1);
  const auto per_batch = numbers_in({shape.begin() + batch, shape.end()});
  const auto inner = static_cast<std::ptrdiff_t>(numbers_in({indexed + depth, from.shape.end()}));
  shape.insert(shape.end(), indexed + depth, from.shape.end());
  onnx_tensor out = zeros_like(from, std::move(shape));
  const auto copy = [&](const auto& in, auto& to) {
    auto index = which.wholes.begin();
    auto next = to.begin();
    for (std::size_t i = 0; next != to.end(); ++i) {
      auto at = static_cast<std::ptrdiff_t>(i / per_batch);
      for (std::int64_t k = 0; k < depth; ++k)
        at = at * indexed[k] + checked_index(c, *index++, indexed[k]);
      next = std::copy_n(in.begin() + at * inner, inner, next);
    }
  };
  visit_elements(copy, from, out);
  return out;
}

/// For each index of GatherElements or ScatterElements, the offset that it names in the data.
std::vector<std::size_t> element_offsets(const onnx_call& c) {
  const onnx_shape& shape = c.at(0).shape;
  const onnx_tensor& which = index_input(c);
  const std::size_t axis = axis_of(c.whole("axis", 0), shape.size());
  bool fits = which.shape.size() == shape.size();
  for (std::size_t i = 0; fits && i < shape.size(); ++i) {
    fits = i == axis || which.shape[i] <= shape[i];
  }
  if (!fits) throw std::runtime_error(c.node.operation + ": the indices do not fit the data");
  auto strides = broadcast_strides(shape, shape.size());
  const auto axis_step = std::exchange(strides[axis], 0);
  const strided_walk walk(which.shape, strides, strides);
  std::vector<std::size_t> out;
  out.reserve(which.size());
  walk.for_each_run([&](std::ptrdiff_t /*position*/, std::ptrdiff_t at, std::ptrdiff_t /*same*/) {
    for (std::ptrdiff_t i = 0; i < walk.run_length(); ++i) {
      const auto index = checked_index(c, which.wholes[out.size()], shape[axis]);
      out.push_back(static_cast<std::size_t>(at + i * walk.a_step() + index * axis_step));
    }
  });
  return out;
}

onnx_tensor gather_elements(const onnx_call& c) {
  const auto offsets = element_offsets(c);
  onnx_tensor out = zeros_like(c.at(0), c.at(1).shape);
  const auto copy = [&](const auto& in, auto& to) {
    for (std::size_t i = 0; i < offsets.size(); ++i) to[i] = in[offsets[i]];
  };
  visit_elements(copy, c.at(0), out);
  return out;
}

onnx_tensor scatter_elements(const onnx_call& c) {
  const auto offsets = element_offsets(c);
  require_same_type(c, c.at(0), c.at(2));
  if (c.at(2).shape != c.at(1).shape) {
    throw std::runtime_error("ScatterElements: indices and updates differ in shape");
  }
  const auto reduction = c.text("reduction", "none");
  const bool adds = reduction == "add";
  if (!adds && reduction != "none") {
    throw std::runtime_error("ScatterElements: the reduction must be none or add");
  }
  onnx_tensor out = c.at(0);
  const auto copy = [&](const auto& updates, auto& to) {
    for (std::size_t i = 0; i < offsets.size(); ++i) {
      to[offsets[i]] = adds ? wrapping_sum(to[offsets[i]], updates[i]) : updates[i];
    }
  };
  visit_elements(copy, c.at(2), out);
  return out;
}

/// The number of steps from `start` that stay before `limit`.
template <class Number>
std::int64_t range_length(Number start, Number limit, Number step) {
  constexpr std::uint64_t too_many = std::uint64_t{1} << 31U;  // `numbers_in` rejects it
  if (step > 0 ? !(start < limit) : !(start > limit)) return 0;
  if constexpr (std::is_integral_v<Number>) {
    const auto bits = [](Number x) { return static_cast<std::uint64_t>(x); };
    const auto distance = step > 0 ? bits(limit) - bits(start) : bits(start) - bits(limit);
    const auto stride = step > 0 ? bits(step) : 0 - bits(step);
    return static_cast<std::int64_t>(std::min(too_many, (distance - 1) / stride + 1));
  } else {
    const auto length = static_cast<double>(std::ceil((limit - start) / step));
    return truncated_integer(std::min(static_cast<double>(too_many), length));
  }
}

onnx_tensor range_operation(const onnx_call& c) {
  for (std::size_t i = 0; i < 3; ++i) {
    require_same_type(c, c.at(0), c.at(i));
    if (c.at(i).size() != 1) throw std::runtime_error("Range needs three scalars");
  }
  onnx_tensor out;
  const auto fill = [&]<class Number>(const std::vector<Number>& start, const auto& limit,
                                      const auto& step, auto& to) {
    if (step[0] == 0) throw std::runtime_error("Range: a step of 0");
    out = zeros_like(c.at(0), {range_length(start[0], limit[0], step[0])});
    for (std::size_t i = 0; i < to.size(); ++i) {
      if constexpr (std::is_integral_v<Number>) {
        to[i] = i == 0 ? start[0] : to[i - 1] + step[0];
      } else {
        to[i] = start[0] + static_cast<Number>(i) * step[0];
      }
    }
  };
  visit_elements(fill, c.at(0), c.at(1), c.at(2), out);
  return out;
}

}  // namespace

onnx_table indexing_operations() {
  return {{"Gather", gather},
          {"GatherND", gather_nd},
          {"GatherElements", gather_elements},
          {"ScatterElements", scatter_elements},
          {"Range", range_operation}};
}

}  // namespace starling::optimizers
