#include "optimizers/reinforcement/policies/policy_networks.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <stdexcept>
#include <string>
#include <utility>

#include "optimizers/networks/layers/dense.hpp"
#include "optimizers/networks/layers/relu.hpp"
#include "optimizers/networks/layers/text/linear.hpp"
#include "optimizers/networks/stack/layer_text.hpp"
#include "optimizers/reinforcement/policies/policy_layers.hpp"

namespace starling::optimizers {

namespace {

template <class Activation>
std::unique_ptr<const layer> make_perceptron(const policy_shape& shape, std::size_t outputs) {
  std::vector<std::unique_ptr<const layer>> parts;
  layer_shape inputs{.channels = shape.spaces.observations};
  for (const std::size_t units : shape.hidden_layers) {
    parts.push_back(std::make_unique<linear>(units, inputs));
    inputs.channels = units;
    parts.push_back(std::make_unique<Activation>(inputs));
  }
  // `linear` is vectorised over its outputs and `dense` over its inputs, which suits few outputs.
  parts.push_back(std::make_unique<dense>(outputs, inputs));
  return std::make_unique<chain>(std::move(parts));
}

std::unique_ptr<const layer> make_transformer(const policy_shape& shape) {
  const std::string narrow = "linear " + std::to_string(shape.width);
  const std::string wide = "linear " + std::to_string(4 * shape.width);
  const std::string attend = "attention " + std::to_string(shape.heads);
  std::vector<std::string> stack{narrow};
  for (std::size_t block = 0; block < shape.blocks; ++block) {
    stack.insert(stack.end(), {"residual", "layer_norm", attend, "end"});
    stack.insert(stack.end(), {"residual", "layer_norm", wide, "gelu", narrow, "end"});
  }
  stack.insert(stack.end(), {"layer_norm", "linear auto"});
  auto parts = read_layers(stack, {1, shape.context, shape.step_size()}, shape.outputs());
  if (!parts) throw std::invalid_argument(parts.error());
  return std::make_unique<chain>(*std::move(parts));
}

/// `count` random orthonormal vectors of at least as many numbers, by Gram–Schmidt.
std::vector<std::vector<double>> orthonormal_vectors(std::size_t count, std::size_t length,
                                                     messages::random_source& random) {
  std::vector<std::vector<double>> basis;
  while (basis.size() < count) {
    std::vector<double> next(length);
    for (double& x : next) x = random.normal();
    for (const auto& earlier : basis) {
      const double along = std::inner_product(next.begin(), next.end(), earlier.begin(), 0.0);
      for (std::size_t i = 0; i < length; ++i) next[i] -= along * earlier[i];
    }
    const double norm = std::sqrt(std::inner_product(next.begin(), next.end(), next.begin(), 0.0));
    for (double& x : next) x /= norm;
    basis.push_back(std::move(next));
  }
  return basis;
}

}  // namespace

std::unique_ptr<const layer> make_actor(const policy_shape& shape) {
  if (shape.kind == policy_kind::actor_critic)
    return make_perceptron<tanh_layer>(shape, shape.outputs());
  if (shape.kind == policy_kind::q_network) return make_perceptron<relu>(shape, shape.outputs());
  if (shape.kind == policy_kind::transformer) return make_transformer(shape);
  const std::size_t tables = shape.kind == policy_kind::double_table ? 2 : 1;
  return std::make_unique<action_table>(
      action_table::sizes{tables, shape.spaces.observations, shape.outputs()});
}

std::unique_ptr<const layer> make_critic(const policy_shape& shape) {
  if (shape.kind != policy_kind::actor_critic) return nullptr;
  return make_perceptron<tanh_layer>(shape, 1);
}

void initialise_orthogonal(const layer& perceptron, double output_gain, std::span<float> parameters,
                           messages::random_source& random) {
  std::ranges::fill(parameters.first(perceptron.dimension()), 0.0F);
  auto weights = perceptron.layout();
  std::erase_if(weights, [](const parameter_block& block) { return block.shape.size() != 2; });
  for (const auto& block : weights) {
    const double gain = &block == &weights.back() ? output_gain : std::numbers::sqrt2;
    const std::size_t rows = block.shape[0];
    const std::size_t columns = block.shape[1];
    const auto basis =
        orthonormal_vectors(std::min(rows, columns), std::max(rows, columns), random);
    for (std::size_t r = 0; r < rows; ++r) {
      for (std::size_t c = 0; c < columns; ++c) {
        const double entry = rows < columns ? basis[r][c] : basis[c][r];
        parameters[block.offset + r * columns + c] = static_cast<float>(gain * entry);
      }
    }
  }
}

}  // namespace starling::optimizers
