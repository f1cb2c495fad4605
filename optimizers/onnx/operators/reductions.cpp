#include "optimizers/onnx/operators/reductions.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"

namespace starling::optimizers {

namespace {

struct sum_reducer {
  template <class Number>
  static Number start() {
    return 0;
  }
  static auto next(auto sum, auto x) { return wrapping_sum(sum, x); }
};

struct product_reducer {
  template <class Number>
  static Number start() {
    return 1;
  }
  static auto next(auto product, auto x) { return product * x; }
  static std::int64_t next(std::int64_t product, std::int64_t x) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(product) *
                                     static_cast<std::uint64_t>(x));
  }
};

struct squares_reducer : sum_reducer {
  static auto next(auto sum, auto x) { return wrapping_sum(sum, product_reducer::next(x, x)); }
};

/// A NaN wins.
template <bool Largest>
struct extreme_reducer {
  template <class Number>
  static Number start() {
    using limits = std::numeric_limits<Number>;
    if (limits::has_infinity) return Largest ? -limits::infinity() : limits::infinity();
    return Largest ? limits::lowest() : limits::max();
  }
  static bool beats(auto x, auto best) { return (Largest ? x > best : x < best) || std::isnan(x); }
  static auto next(auto best, auto x) { return beats(x, best) ? x : best; }
};

template <class Reducer>
onnx_tensor reduced_by(const onnx_tensor& from, const std::vector<bool>& axes) {
  onnx_shape shape = from.shape;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    if (axes[i]) shape[i] = 1;
  }
  const auto strides = broadcast_strides(shape, shape.size());
  const strided_walk walk(from.shape, strides, strides);
  onnx_tensor out = zeros_like(from, std::move(shape));
  const auto reduce = [&]<class Number>(const std::vector<Number>& in, std::vector<Number>& to) {
    std::ranges::fill(to, Reducer::template start<Number>());
    const auto length = walk.run_length();
    walk.for_each_run([&](std::ptrdiff_t position, std::ptrdiff_t at, std::ptrdiff_t /*same*/) {
      const Number* x = in.data() + position;
      Number* y = to.data() + at;
      if (walk.a_step() != 0) {
        for (std::ptrdiff_t i = 0; i < length; ++i) y[i] = Reducer::next(y[i], x[i]);
        return;
      }
      Number result = *y;
      for (std::ptrdiff_t i = 0; i < length; ++i) result = Reducer::next(result, x[i]);
      *y = result;
    });
  };
  visit_elements(reduce, from, out);
  return out;
}

template <class Reducer>
onnx_tensor reduce_operation(const onnx_call& c) {
  const auto axes = reduced_axes(c);
  onnx_tensor out = reduced_by<Reducer>(c.at(0), axes);
  if (c.whole("keepdims", 1) != 0) return out;
  out.shape.clear();
  for (std::size_t i = 0; i < axes.size(); ++i) {
    if (!axes[i]) out.shape.push_back(c.at(0).shape[i]);
  }
  return out;
}

template <bool Largest>
onnx_tensor reduce_extreme(const onnx_call& c) {
  auto out = reduce_operation<extreme_reducer<Largest>>(c);
  // The result is the limit of the type, and inference stores all integers alike.
  if (c.float32_only && out.whole && c.at(0).size() == 0 && out.size() != 0) {
    throw std::runtime_error(c.node.operation + " of an empty set needs real numbers");
  }
  return out;
}

onnx_tensor reduce_l2(const onnx_call& c) {
  (void)c.reals(0);
  auto out = reduce_operation<squares_reducer>(c);
  for (float& x : out.numbers) x = std::sqrt(x);
  return out;
}

template <bool Largest>
onnx_tensor arg_extreme(const onnx_call& c) {
  const onnx_tensor& from = c.at(0);
  const auto axis = axis_of(c.whole("axis", 0), from.shape.size());
  const auto layout = layout_around(from.shape, axis);
  if (layout.size == 0) throw std::runtime_error(c.node.operation + " of an empty axis");
  const bool last = c.whole("select_last_index", 0) != 0;
  onnx_shape shape = from.shape;
  shape[axis] = 1;
  if (c.whole("keepdims", 1) == 0) shape.erase(shape.begin() + static_cast<std::ptrdiff_t>(axis));
  onnx_tensor out = zero_tensor(onnx_element::int64, std::move(shape));
  const auto search = [&](const auto& in) {
    for (std::size_t i = 0; i < out.wholes.size(); ++i) {
      const auto* x = in.data() + i / layout.inner * layout.size * layout.inner + i % layout.inner;
      std::size_t best = 0;
      for (std::size_t k = 1; k < layout.size && !std::isnan(x[best * layout.inner]); ++k) {
        const auto candidate = x[k * layout.inner], leader = x[best * layout.inner];
        if (extreme_reducer<Largest>::beats(candidate, leader) || (last && candidate == leader)) {
          best = k;
        }
      }
      out.wholes[i] = static_cast<std::int64_t>(best);
    }
  };
  visit_elements(search, from);
  return out;
}

onnx_tensor cumulative_sum(const onnx_call& c) {
  if (c.at(1).wholes.size() != 1) throw std::runtime_error("CumSum needs one integer as its axis");
  onnx_tensor out = c.at(0);
  const auto layout = layout_around(out.shape, axis_of(c.at(1).wholes[0], out.shape.size()));
  const bool exclusive = c.whole("exclusive", 0) != 0;
  const bool reverse = c.whole("reverse", 0) != 0;
  const auto accumulate = [&]<class Number>(std::vector<Number>& all) {
    for (std::size_t i = 0; i < layout.outer * layout.inner && layout.size > 0; ++i) {
      Number* x = all.data() + i / layout.inner * layout.size * layout.inner + i % layout.inner;
      Number sum = 0;
      for (std::size_t k = 0; k < layout.size; ++k) {
        Number& cell = x[(reverse ? layout.size - 1 - k : k) * layout.inner];
        const Number before = std::exchange(sum, wrapping_sum(sum, cell));
        cell = exclusive ? before : sum;
      }
    }
  };
  visit_elements(accumulate, out);
  return out;
}

}  // namespace

std::vector<bool> reduced_axes(const onnx_call& call) {
  const auto axes = call.wholes_or_input("axes", 1);
  const bool all = axes.empty() && call.whole("noop_with_empty_axes", 0) == 0;
  std::vector<bool> out(call.at(0).shape.size(), all);
  for (const auto axis : axes) out[axis_of(axis, out.size())] = true;
  return out;
}

onnx_tensor summed(const onnx_tensor& from, const std::vector<bool>& axes) {
  return reduced_by<sum_reducer>(from, axes);
}

onnx_table reduction_operations() {
  return {{"ReduceSum", reduce_operation<sum_reducer>},
          {"ReduceMax", reduce_extreme<true>},
          {"ReduceMin", reduce_extreme<false>},
          {"ReduceProd", reduce_operation<product_reducer>},
          {"ReduceL2", reduce_l2},
          {"ArgMax", arg_extreme<true>},
          {"ArgMin", arg_extreme<false>},
          {"CumSum", cumulative_sum}};
}

}  // namespace starling::optimizers
