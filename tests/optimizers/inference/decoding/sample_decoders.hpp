#pragma once

#include <memory>
#include <string>
#include <vector>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/networks/build_network.hpp"

namespace starling::sample_decoders {

using stack = std::vector<std::string>;

inline constexpr std::size_t context = 12;
inline constexpr std::size_t vocabulary = 256;

inline std::shared_ptr<const optimizers::network> build(const stack& layers) {
  const std::vector<std::size_t> shape{1, context, 1};
  return *optimizers::build_network(layers, shape, context, vocabulary,
                                    optimizers::loss_kind::cross_entropy);
}

/// None is zero, so that biases and adapters count.
inline std::vector<float> random_parameters(const optimizers::network& of) {
  messages::random_source random(3);
  std::vector<float> all(of.dimension());
  for (float& w : all) w = static_cast<float>(0.4 * random.normal());
  return all;
}

/// Together they have every layer that keeps the positions of a text apart.
inline std::vector<stack> causal() {
  return {{"tied 16 positions 20 vocabulary 300", "residual", "layer_norm", "attention 4", "end",
           "residual", "layer_norm", "linear 40", "gelu", "linear 16", "end", "residual",
           "layer_norm", "attention 2", "end", "layer_norm", "end"},
          {"embed 10", "residual", "attention 5", "linear 9 lora 2", "silu", "end", "layer_norm",
           "attention 1", "dropout 0.5", "linear auto lora 3"},
          {"embed 6", "residual", "residual", "attention 2", "end", "conv 7 1", "relu", "end",
           "layer_norm", "linear auto"},
          {"embed 4", "batch_norm", "layer_norm", "linear auto"},
          {"linear 4", "layer_norm", "attention 2", "linear auto"}};
}

/// In these a later token changes the outputs of earlier positions.
inline std::vector<stack> not_causal() {
  return {{"embed 8", "conv 8 3", "linear auto"},
          {"tied 8", "residual", "group_norm 2", "attention 2", "end", "end"}};
}

}  // namespace starling::sample_decoders
