#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <limits>
#include <numbers>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

template <float (*F)(float)>
onnx_tensor unary(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  std::ranges::transform(out.numbers, out.numbers.begin(), F);
  return out;
}

/// The same for a function that is also computed in float64.
template <class F>
onnx_tensor real_unary(const onnx_call& c) {
  onnx_tensor out = c.at(0).whole ? c.reals(0) : c.at(0);
  for (float& x : out.numbers) x = F()(x);
  for (double& x : out.doubles) x = F()(x);
  return out;
}

/// The same for one that is also computed in integers.
template <class F>
onnx_tensor signed_unary(const onnx_call& c) {
  onnx_tensor out = c.at(0);
  visit_elements([](auto& all) { std::ranges::transform(all, all.begin(), F()); }, out);
  return out;
}

/// Fills `out` with F(a, b) under broadcasting. A run's steps are 1, or 0 for a repeated operand.
template <class F, class Number, class Result>
void combine_elements(const strided_walk& walk, const Number* a, const Number* b, Result* out) {
  const auto length = walk.run_length();
  walk.for_each_run([&](std::ptrdiff_t position, std::ptrdiff_t a_at, std::ptrdiff_t b_at) {
    const Number* x = a + a_at;
    const Number* y = b + b_at;
    Result* to = out + position;
    if (walk.b_step() == 0) {
      const Number right = *y;
      for (std::ptrdiff_t i = 0; i < length; ++i) to[i] = F()(x[i], right);
    } else if (walk.a_step() == 0) {
      const Number left = *x;
      for (std::ptrdiff_t i = 0; i < length; ++i) to[i] = F()(left, y[i]);
    } else {
      for (std::ptrdiff_t i = 0; i < length; ++i) to[i] = F()(x[i], y[i]);
    }
  });
}

strided_walk broadcast_walk(const onnx_shape& shape, const onnx_tensor& a, const onnx_tensor& b) {
  return {shape, broadcast_strides(a.shape, shape.size()),
          broadcast_strides(b.shape, shape.size())};
}

/// Of two or more, from the left; the element type stays.
template <class F>
onnx_tensor fold(const onnx_call& c) {
  if (c.inputs.size() < 2) return c.at(0);
  onnx_tensor result;
  for (std::size_t i = 1; i < c.inputs.size(); ++i) {
    const onnx_tensor& left = i == 1 ? c.at(0) : result;
    require_same_type(c, left, c.at(i));
    onnx_tensor out = zeros_like(left, common_shape(left.shape, c.at(i).shape));
    const auto walk = broadcast_walk(out.shape, left, c.at(i));
    const auto combine = [&](const auto& a, const auto& b, auto& to) {
      combine_elements<F>(walk, a.data(), b.data(), to.data());
    };
    visit_elements(combine, left, c.at(i), out);
    result = std::move(out);
  }
  if (result.exact == onnx_element::uint8) return converted(result, onnx_element::uint8);
  return result;
}

struct negative {
  auto operator()(auto x) const { return -x; }
  std::int64_t operator()(std::int64_t x) const { return wrapping_sum<std::int64_t>(~x, 1); }
};
struct magnitude {
  auto operator()(auto x) const { return std::abs(x); }
  std::int64_t operator()(std::int64_t x) const { return x < 0 ? negative()(x) : x; }
};
struct add {
  auto operator()(auto a, auto b) const { return wrapping_sum(a, b); }
};
struct subtract {
  auto operator()(auto a, auto b) const { return a - b; }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    return wrapping_sum(a, negative()(b));
  }
};
struct multiply {
  auto operator()(auto a, auto b) const { return a * b; }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) * static_cast<std::uint64_t>(b));
  }
};
struct divide {
  auto operator()(auto a, auto b) const { return a / b; }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    if (b == 0) throw std::runtime_error("whole numbers are divided by 0");
    return b == -1 ? negative()(a) : a / b;  // the smallest integer / -1 overflows
  }
};
struct raise {
  auto operator()(auto a, auto b) const { return std::pow(a, b); }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    return truncated_integer(std::pow(static_cast<double>(a), static_cast<double>(b)));
  }
};
/// The remainder with the sign of the dividend, as in C.
struct truncated_remainder {
  auto operator()(auto a, auto b) const { return std::fmod(a, b); }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    if (b == 0) throw std::runtime_error("Mod: an integer is divided by 0");
    return b == -1 ? 0 : a % b;  // the smallest integer % -1 overflows
  }
};
/// The remainder with the sign of the divisor, as in Python.
struct floored_remainder {
  auto operator()(auto a, auto b) const {
    const auto rest = truncated_remainder()(a, b);
    return rest != 0 && (rest < 0) != (b < 0) ? rest + b : rest;
  }
};
struct parametric_relu {
  auto operator()(auto x, auto slope) const { return x < 0 ? multiply()(slope, x) : x; }
};
struct larger {
  auto operator()(auto a, auto b) const { return std::max(a, b); }
  double operator()(double a, double b) const { return std::isnan(b) ? b : std::max(a, b); }
};
struct smaller {
  auto operator()(auto a, auto b) const { return std::min(a, b); }
  double operator()(double a, double b) const { return std::isnan(b) ? b : std::min(a, b); }
};

struct rectify {
  auto operator()(auto x) const { return std::max<decltype(x)>(0, x); }
  double operator()(double x) const { return x < 0 ? 0 : x; }
};
struct sigmoid {
  auto operator()(auto x) const { return 1 / (1 + std::exp(-x)); }
};
struct hyperbolic_tangent {
  auto operator()(auto x) const { return std::tanh(x); }
};
struct exponential {
  auto operator()(auto x) const { return std::exp(x); }
};
struct logarithm {
  auto operator()(auto x) const { return std::log(x); }
};
struct root {
  auto operator()(auto x) const { return std::sqrt(x); }
};
struct floor_of {
  auto operator()(auto x) const { return std::floor(x); }
};

float reciprocal(float x) {
  return 1 / x;
}
float error_function(float x) {
  return std::erf(x);
}
float hard_swish(float x) {
  return x * std::clamp(x / 6 + 0.5F, 0.0F, 1.0F);
}
float softplus(float x) {
  return std::max(x, 0.0F) + std::log1p(std::exp(-std::abs(x)));
}
float mish(float x) {
  return x * std::tanh(softplus(x));
}
float exact_gelu(float x) {
  return 0.5F * x * (1 + std::erf(x / std::numbers::sqrt2_v<float>));
}
float tanh_gelu(float x) {
  const float scale = std::sqrt(2 / std::numbers::pi_v<float>);
  return 0.5F * x * (1 + std::tanh(scale * (x + 0.044715F * x * x * x)));
}
float ceiling_of(float x) {
  return std::ceil(x);
}
float sine(float x) {
  return std::sin(x);
}
float cosine(float x) {
  return std::cos(x);
}

onnx_tensor gelu_operation(const onnx_call& c) {
  return c.text("approximate", "none") == "tanh" ? unary<tanh_gelu>(c) : unary<exact_gelu>(c);
}

onnx_tensor modulo(const onnx_call& c) {
  return c.whole("fmod", 0) != 0 ? fold<truncated_remainder>(c) : fold<floored_remainder>(c);
}

onnx_tensor hard_sigmoid(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  const float alpha = c.real("alpha", 0.2F);
  const float beta = c.real("beta", 0.5F);
  for (float& x : out.numbers) x = std::clamp(alpha * x + beta, 0.0F, 1.0F);
  return out;
}

onnx_tensor scaled_elu(onnx_tensor x, float alpha, float gamma) {
  for (float& one : x.numbers) one = gamma * (one < 0 ? alpha * std::expm1(one) : one);
  return x;
}
onnx_tensor elu(const onnx_call& c) {
  return scaled_elu(c.reals(0), c.real("alpha", 1), 1);
}
onnx_tensor selu(const onnx_call& c) {
  return scaled_elu(c.reals(0), c.real("alpha", 1.6732632F), c.real("gamma", 1.050701F));
}

template <class Holds>
onnx_tensor comparison(const onnx_call& c) {
  require_same_type(c, c.at(0), c.at(1));
  auto out = zero_tensor(onnx_element::boolean, common_shape(c.at(0).shape, c.at(1).shape));
  const auto walk = broadcast_walk(out.shape, c.at(0), c.at(1));
  const auto compare = [&](const auto& a, const auto& b) {
    combine_elements<Holds>(walk, a.data(), b.data(), out.wholes.data());
  };
  visit_elements(compare, c.at(0), c.at(1));
  return out;
}

template <class Holds>
onnx_tensor logical(const onnx_call& c) {
  if (!c.at(0).whole || !c.at(1).whole) throw std::runtime_error(c.node.operation + " of reals");
  auto out = zero_tensor(onnx_element::boolean, common_shape(c.at(0).shape, c.at(1).shape));
  combine_elements<Holds>(broadcast_walk(out.shape, c.at(0), c.at(1)), c.at(0).wholes.data(),
                          c.at(1).wholes.data(), out.wholes.data());
  return out;
}

template <class Holds>
onnx_tensor predicate(const onnx_call& c) {
  auto out = zero_tensor(onnx_element::boolean, c.at(0).shape);
  visit_elements([&](const auto& in) { std::ranges::transform(in, out.wholes.begin(), Holds()); },
                 c.at(0));
  return out;
}
struct holds_nan {
  bool operator()(auto x) const { return std::isnan(x); }
};
struct holds_zero {
  bool operator()(auto x) const { return x == 0; }
};

onnx_tensor same(const onnx_call& c) {
  return c.at(0);
}

onnx_tensor dropout_operation(const onnx_call& c) {
  const bool trains = c.has(2) && c.at(2).wholes != onnx_shape{0};
  if (!trains || (c.has(1) && c.at(1).numbers == std::vector<float>{0})) return c.at(0);
  throw std::runtime_error("Dropout is in training mode; export the model in evaluation mode");
}

/// The exponent may have another type than the base, whose type the result has.
onnx_tensor power_operation(const onnx_call& c) {
  if (c.at(0).element() == c.at(1).element()) return fold<raise>(c);
  const auto base = converted(c.at(0), onnx_element::float64);
  const auto exponent = converted(c.at(1), onnx_element::float64);
  const std::array inputs{&base, &exponent};
  return converted(fold<raise>({c.node, inputs, c.version}), c.at(0).element());
}

onnx_tensor clip_integers(const onnx_call& c) {
  onnx_tensor out = c.at(0);
  for (const std::size_t i : {1U, 2U}) {
    if (!c.has(i)) continue;
    if (c.at(i).wholes.size() != 1) throw std::runtime_error("Clip needs one integer as a bound");
    const auto bound = c.at(i).wholes[0];
    for (auto& x : out.wholes) x = i == 1 ? std::max(x, bound) : std::min(x, bound);
  }
  return out;
}

onnx_tensor clip(const onnx_call& c) {
  if (c.at(0).whole && c.node.attributes.empty()) return clip_integers(c);
  onnx_tensor out = c.reals(0);
  constexpr float all = std::numeric_limits<float>::max();
  const auto bound = [&](std::size_t i, const char* name, float usual) {
    return c.has(i) && !c.at(i).numbers.empty() ? c.at(i).numbers[0] : c.real(name, usual);
  };
  const float low = bound(1, "min", -all);
  const float high = bound(2, "max", all);
  for (float& x : out.numbers) x = std::min(std::max(x, low), high);
  return out;
}

onnx_tensor leaky_relu(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  const float slope = c.real("alpha", 0.01F);
  for (float& x : out.numbers) x = x < 0 ? slope * x : x;
  return out;
}

onnx_tensor where(const onnx_call& c) {
  const auto shape = common_shape(c.at(0).shape, common_shape(c.at(1).shape, c.at(2).shape));
  const onnx_tensor which = expanded(c.at(0), shape);
  onnx_tensor out = expanded(c.at(1), shape);
  const onnx_tensor other = expanded(c.at(2), shape);
  if (!which.whole) throw std::runtime_error("Where mixes types");
  require_same_type(c, out, other);
  const auto select = [&](auto& to, const auto& otherwise) {
    for (std::size_t i = 0; i < to.size(); ++i) to[i] = which.wholes[i] != 0 ? to[i] : otherwise[i];
  };
  visit_elements(select, out, other);
  return out;
}

}  // namespace

onnx_table elementwise_operations() {
  return {{"Add", fold<add>},
          {"Sub", fold<subtract>},
          {"Mul", fold<multiply>},
          {"Div", fold<divide>},
          {"Pow", power_operation},
          {"Max", fold<larger>},
          {"Min", fold<smaller>},
          {"Relu", signed_unary<rectify>},
          {"Sigmoid", real_unary<sigmoid>},
          {"Tanh", real_unary<hyperbolic_tangent>},
          {"Exp", real_unary<exponential>},
          {"Log", real_unary<logarithm>},
          {"Sqrt", real_unary<root>},
          {"Erf", unary<error_function>},
          {"Neg", signed_unary<negative>},
          {"Abs", signed_unary<magnitude>},
          {"Reciprocal", unary<reciprocal>},
          {"Identity", same},
          {"Dropout", dropout_operation},
          {"IsNaN", predicate<holds_nan>},
          {"Clip", clip},
          {"LeakyRelu", leaky_relu},
          {"PRelu", fold<parametric_relu>},
          {"Mod", modulo},
          {"Gelu", gelu_operation},
          {"HardSwish", unary<hard_swish>},
          {"HardSigmoid", hard_sigmoid},
          {"Softplus", unary<softplus>},
          {"Mish", unary<mish>},
          {"Elu", elu},
          {"Selu", selu},
          {"Floor", real_unary<floor_of>},
          {"Ceil", unary<ceiling_of>},
          {"Sin", unary<sine>},
          {"Cos", unary<cosine>},
          {"Equal", comparison<std::equal_to<>>},
          {"Less", comparison<std::less<>>},
          {"Greater", comparison<std::greater<>>},
          {"GreaterOrEqual", comparison<std::greater_equal<>>},
          {"LessOrEqual", comparison<std::less_equal<>>},
          {"And", logical<std::logical_and<>>},
          {"Or", logical<std::logical_or<>>},
          {"Not", predicate<holds_zero>},
          {"Where", where}};
}

}  // namespace starling::optimizers
