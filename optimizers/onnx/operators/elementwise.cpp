#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <numbers>
#include <stdexcept>

#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

template <float (*F)(float)>
onnx_tensor unary(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  std::ranges::transform(out.numbers, out.numbers.begin(), F);
  return out;
}

/// Of two or more, from the left; whole numbers stay whole.
template <class F>
onnx_tensor fold(const onnx_call& c) {
  onnx_tensor out = c.at(0);
  for (std::size_t i = 1; i < c.inputs.size(); ++i) {
    const auto shape = common_shape(out.shape, c.at(i).shape);
    out = expanded(out, shape);
    const onnx_tensor other = expanded(c.at(i), shape);
    if (out.whole != other.whole) throw std::runtime_error("whole and other numbers are mixed");
    for (std::size_t k = 0; k < out.numbers.size(); ++k) {
      out.numbers[k] = F()(out.numbers[k], other.numbers[k]);
    }
    for (std::size_t k = 0; k < out.wholes.size(); ++k) {
      out.wholes[k] = F()(out.wholes[k], other.wholes[k]);
    }
  }
  return out;
}

struct add {
  auto operator()(auto a, auto b) const { return a + b; }
};
struct subtract {
  auto operator()(auto a, auto b) const { return a - b; }
};
struct multiply {
  auto operator()(auto a, auto b) const { return a * b; }
};
struct divide {
  float operator()(float a, float b) const { return a / b; }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    if (b == 0) throw std::runtime_error("whole numbers are divided by 0");
    return a / b;
  }
};
struct raise {
  float operator()(float a, float b) const { return std::pow(a, b); }
  std::int64_t operator()(std::int64_t a, std::int64_t b) const {
    return static_cast<std::int64_t>(std::pow(static_cast<double>(a), static_cast<double>(b)));
  }
};
/// The remainder with the sign of the dividend, as in C.
struct truncated_remainder {
  float operator()(float a, float b) const { return std::fmod(a, b); }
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
  auto operator()(auto x, auto slope) const { return x < 0 ? slope * x : x; }
};
struct larger {
  auto operator()(auto a, auto b) const { return std::max(a, b); }
};
struct smaller {
  auto operator()(auto a, auto b) const { return std::min(a, b); }
};

float rectify(float x) {
  return std::max(0.0F, x);
}
float sigmoid(float x) {
  return 1 / (1 + std::exp(-x));
}
float negative(float x) {
  return -x;
}
float reciprocal(float x) {
  return 1 / x;
}
float hyperbolic_tangent(float x) {
  return std::tanh(x);
}
float exponential(float x) {
  return std::exp(x);
}
float logarithm(float x) {
  return std::log(x);
}
float root(float x) {
  return std::sqrt(x);
}
float error_function(float x) {
  return std::erf(x);
}
float magnitude(float x) {
  return std::abs(x);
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
float floor_of(float x) {
  return std::floor(x);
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

/// 1 where the comparison holds, 0 elsewhere.
template <class Holds>
onnx_tensor comparison(const onnx_call& c) {
  const auto shape = common_shape(c.at(0).shape, c.at(1).shape);
  const onnx_tensor a = expanded(c.at(0), shape);
  const onnx_tensor b = expanded(c.at(1), shape);
  if (a.whole != b.whole) throw std::runtime_error(c.node.operation + " mixes types");
  onnx_tensor out{shape, {}, std::vector<std::int64_t>(a.size()), true};
  for (std::size_t i = 0; i < a.size(); ++i) {
    const bool holds =
        a.whole ? Holds()(a.wholes[i], b.wholes[i]) : Holds()(a.numbers[i], b.numbers[i]);
    out.wholes[i] = holds ? 1 : 0;
  }
  return out;
}

onnx_tensor same(const onnx_call& c) {
  return c.at(0);
}

onnx_tensor is_nan(const onnx_call& c) {
  onnx_tensor out{c.reals(0).shape, {}, {}, true};
  for (const float x : c.at(0).numbers) out.wholes.push_back(std::isnan(x) ? 1 : 0);
  return out;
}

onnx_tensor clip(const onnx_call& c) {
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
  if (!which.whole || out.whole != other.whole) throw std::runtime_error("Where mixes types");
  for (std::size_t i = 0; i < which.wholes.size(); ++i) {
    if (which.wholes[i] != 0) continue;
    if (out.whole) out.wholes[i] = other.wholes[i];
    if (!out.whole) out.numbers[i] = other.numbers[i];
  }
  return out;
}

}  // namespace

onnx_table elementwise_operations() {
  return {{"Add", fold<add>},
          {"Sub", fold<subtract>},
          {"Mul", fold<multiply>},
          {"Div", fold<divide>},
          {"Pow", fold<raise>},
          {"Max", fold<larger>},
          {"Min", fold<smaller>},
          {"Relu", unary<rectify>},
          {"Sigmoid", unary<sigmoid>},
          {"Tanh", unary<hyperbolic_tangent>},
          {"Exp", unary<exponential>},
          {"Log", unary<logarithm>},
          {"Sqrt", unary<root>},
          {"Erf", unary<error_function>},
          {"Neg", unary<negative>},
          {"Abs", unary<magnitude>},
          {"Reciprocal", unary<reciprocal>},
          {"Identity", same},
          {"Dropout", same},
          {"IsNaN", is_nan},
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
          {"Floor", unary<floor_of>},
          {"Ceil", unary<ceiling_of>},
          {"Sin", unary<sine>},
          {"Cos", unary<cosine>},
          {"Equal", comparison<std::equal_to<>>},
          {"Less", comparison<std::less<>>},
          {"Greater", comparison<std::greater<>>},
          {"Where", where}};
}

}  // namespace starling::optimizers
