#include "optimizers/networks/layers/gradient_error.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace starling::optimizers {

namespace {

constexpr std::size_t examples = 3;
constexpr std::uint64_t learning = 5;  // what layers draw is the same each time

/// A layer with examples, and a sum of its outputs with fixed weights as the loss.
struct trial {
  const layer& what;
  arena memory{};
  std::vector<float> parameters{}, inputs{}, outputs{}, kept{}, weights{};

  layer::step forward() {
    const layer::step s{examples,    parameters.data(), inputs.data(), outputs.data(),
                        kept.data(), &memory,           learning};
    what.forward(s);
    return s;
  }
  double loss() {
    forward();
    double sum = 0;
    for (std::size_t i = 0; i < outputs.size(); ++i) {
      sum += static_cast<double>(outputs[i]) * static_cast<double>(weights[i]);
    }
    return sum;
  }
  /// By one number, which is left as it was.
  double difference(float& x) {
    constexpr float step = 1.0F / 1024;
    const float before = x;
    x = before + step;
    const double above = loss();
    x = before - step;
    const double below = loss();
    x = before;
    return (above - below) / (2 * static_cast<double>(step));
  }
};

}  // namespace

double gradient_error(const layer& what, const layer_shape& inputs, std::uint64_t seed) {
  messages::random_source random(seed);
  const auto normal = [&](std::size_t count) {
    std::vector<float> all(count);
    for (float& x : all) x = static_cast<float>(random.normal());
    return all;
  };
  trial t{what};
  t.parameters.resize(what.dimension());
  what.initialise(t.parameters, random);
  for (float& p : t.parameters) p += static_cast<float>(0.1 * random.normal());  // no zeros
  t.inputs = normal(examples * inputs.size());
  for (float& x : t.inputs) x += x < 0 ? -0.01F : 0.01F;  // no step passes a ReLU's bend
  t.outputs.resize(examples * what.outputs().size());
  t.weights = normal(t.outputs.size());
  t.kept.resize(examples * what.kept());

  std::vector<float> gradient(t.parameters.size());
  std::vector<float> deltas(t.inputs.size());
  what.backward(t.forward(), {t.weights.data(), deltas.data(), gradient.data()});
  for (const auto& block : what.layout()) {  // no slope; nothing depends on it while learning
    if (block.observed) std::fill_n(gradient.data() + block.offset, block.shape.front(), 0.0F);
  }
  double apart = 0;
  double all = 0;
  const auto compare = [&](std::vector<float>& at, const std::vector<float>& said) {
    for (std::size_t i = 0; i < at.size(); ++i) {
      const double is = t.difference(at[i]);
      apart += std::pow(static_cast<double>(said[i]) - is, 2);
      all += is * is;
    }
  };
  compare(t.parameters, gradient);
  compare(t.inputs, deltas);
  return std::sqrt(apart / all);
}

}  // namespace starling::optimizers
