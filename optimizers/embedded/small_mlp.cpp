#include "optimizers/embedded/small_mlp.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include "optimizers/embedded/fixed_kernels.hpp"

namespace starling::optimizers {

namespace {

using messages::q20;
using messages::q20_one;

template <class Number>
struct arithmetic;

template <>
struct arithmetic<float> {
  using sum = float;
  static constexpr float of(double x) { return static_cast<float>(x); }
  static sum product(float a, float b) { return a * b; }
  static float plus(float a, sum b) { return a + b; }
  static float times(float a, float b) { return a * b; }
  static float inverse(float a) { return 1 / a; }
};

/// 129 products of numbers below 2^27 fit the sum.
template <>
struct arithmetic<q20> {
  using sum = std::int64_t;
  static constexpr q20 of(double x) { return static_cast<q20>(x * q20_one); }
  static sum product(q20 a, q20 b) { return sum{a} * b; }
  static q20 plus(q20 a, sum b) { return fixed_kernels::add_rounded(a, b); }
  static q20 times(q20 a, q20 b) { return plus(0, product(a, b)); }
  static q20 inverse(q20 a) { return static_cast<q20>(product(q20_one, q20_one) / a); }
};

/// One sample's way through the layers.
template <class Number>
struct small_pass : arithmetic<Number> {
  using math = arithmetic<Number>;
  using math::of, math::plus, math::product, math::times;

  std::array<Number, messages::agent_width_max> inputs;
  std::array<Number, messages::agent_width_max> hidden;
  std::array<Number, messages::agent_classes_max> scores;
  std::size_t best = 0;

  small_pass(const small_mlp& net, const Number* parameters, const std::byte* sample) {
    for (std::size_t i = 0; i < net.inputs; ++i) {
      inputs[i] =
          static_cast<Number>(static_cast<std::int8_t>(sample[1 + i])) * of(1.0 / sample_unit);
    }
    layer(parameters, {inputs.data(), net.inputs}, {hidden.data(), net.hidden});
    for (std::size_t j = 0; j < net.hidden; ++j) hidden[j] = hidden[j] > 0 ? hidden[j] : 0;
    layer(parameters + (net.inputs + 1) * net.hidden, features(net), {scores.data(), net.classes});
    for (std::size_t c = 1; c < net.classes; ++c) best = scores[c] > scores[best] ? c : best;
  }

  /// What the last layer takes.
  std::span<const Number> features(const small_mlp& net) const {
    return net.hidden > 0 ? std::span(hidden.data(), net.hidden)
                          : std::span(inputs.data(), net.inputs);
  }

  /// Several rows share the load of an input and the counting.
  template <std::size_t Rows>
  static void rows(const Number* weights, const Number* bias, std::span<const Number> x,
                   Number* y) {
    typename math::sum sums[Rows];
    const Number* row[Rows];
#pragma GCC unroll 8
    for (std::size_t r = 0; r < Rows; ++r) {
      sums[r] = 0;
      row[r] = weights + r * x.size();
    }
    for (const Number input : x) {
#pragma GCC unroll 8
      for (std::size_t r = 0; r < Rows; ++r) sums[r] += product(*row[r]++, input);
    }
#pragma GCC unroll 8
    for (std::size_t r = 0; r < Rows; ++r) y[r] = plus(bias[r], sums[r]);
  }

  static void layer(const Number* weights, std::span<const Number> x, std::span<Number> y) {
    const Number* bias = weights + x.size() * y.size();
    if constexpr (std::is_same_v<Number, q20>) {
      // One row at a time: the 64-bit sums of eight rows do not fit the registers.
      for (std::size_t j = 0; j < y.size(); ++j)
        y[j] = plus(bias[j], fixed_kernels::dot(weights + j * x.size(), x));
    } else {
      std::size_t j = 0;
      for (; j + 8 <= y.size(); j += 8) rows<8>(weights + j * x.size(), bias + j, x, &y[j]);
      for (; j < y.size(); ++j) rows<1>(weights + j * x.size(), bias + j, x, &y[j]);
    }
  }

  /// e^x for x ≤ 0: a series for x / 8, squared three times.
  static Number exponential(Number x) {
    if (!(x > of(-14))) return 0;
    Number y = of(1);
    for (int n = 9; n > 0; --n) y = of(1) + times(y, x / static_cast<Number>(8 * n));
    for (int n = 0; n < 3; ++n) y = times(y, y);
    return y;
  }

  /// Scores become e^(score - the best); returns their sum.
  Number exponentiate(std::size_t classes) {
    const Number top = scores[best];
    Number total = 0;
    for (std::size_t c = 0; c < classes; ++c) total += scores[c] = exponential(scores[c] - top);
    return total;
  }

  static void move_row(Number* row, Number& bias, Number by, std::span<const Number> x) {
    bias = plus(bias, product(by, of(1)));
    if constexpr (std::is_same_v<Number, q20>) {
      fixed_kernels::add_scaled(row, by, x);
    } else {
#pragma GCC unroll 4
      for (const Number input : x) {
        *row = plus(*row, product(by, input));
        ++row;
      }
    }
  }
};

/// For x ≥ 1, a bit of the binary logarithm with each squaring.
q20 natural_logarithm(q20 x) {
  using math = arithmetic<q20>;
  q20 binary = 0;
  for (q20 bit = q20_one; bit > 0; bit /= 2, x = math::times(x, x)) {
    for (; x >= 2 * q20_one; x /= 2) binary += bit;
  }
  return math::times(binary, math::of(0.693147));
}

}  // namespace

template <class Number>
std::size_t small_mlp::predict(const Number* parameters, const std::byte* sample) const {
  return small_pass<Number>(*this, parameters, sample).best;
}

q20 small_mlp::loss(const q20* parameters, const std::byte* sample) const {
  small_pass<q20> pass(*this, parameters, sample);
  const q20 behind = pass.scores[pass.best] - pass.scores[std::to_integer<std::size_t>(sample[0])];
  return messages::saturated(behind + natural_logarithm(pass.exponentiate(classes)));
}

template <class Number>
void small_mlp::descend(Number* parameters, const std::byte* sample, Number learning_rate) const {
  using math = small_pass<Number>;
  math pass(*this, parameters, sample);
  const Number share = math::inverse(pass.exponentiate(classes));
  auto& moves = pass.scores;  // become -rate · ∂loss/∂score
  for (std::size_t c = 0; c < classes; ++c) {
    const Number truth = c == std::to_integer<std::size_t>(sample[0]) ? math::of(1) : 0;
    moves[c] = math::times(learning_rate, truth - math::times(moves[c], share));
  }
  Number* last = parameters + (inputs + 1) * hidden;
  for (std::size_t j = 0; j < hidden; ++j) {
    if (pass.hidden[j] == 0) continue;
    typename math::sum back = 0;
    for (std::size_t c = 0; c < classes; ++c) back += math::product(moves[c], last[c * hidden + j]);
    math::move_row(parameters + j * inputs, parameters[inputs * hidden + j], math::plus(0, back),
                   {pass.inputs.data(), inputs});
  }
  const auto x = pass.features(*this);
  for (std::size_t c = 0; c < classes; ++c)
    math::move_row(last + c * x.size(), last[classes * x.size() + c], moves[c], x);
}

template std::size_t small_mlp::predict(const float*, const std::byte*) const;
template std::size_t small_mlp::predict(const q20*, const std::byte*) const;
template void small_mlp::descend(float*, const std::byte*, float) const;
template void small_mlp::descend(q20*, const std::byte*, q20) const;

}  // namespace starling::optimizers
