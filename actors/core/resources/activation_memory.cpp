#include "actors/core/resources/activation_memory.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/text/attention.hpp"
#include "optimizers/networks/network.hpp"
#include "optimizers/networks/stack/residual.hpp"
#include "optimizers/networks/stack/tied_embedding.hpp"

namespace starling::actors {

namespace {

// All amounts here count float32 numbers.

double numbers_of(std::size_t each, double examples) {
  return static_cast<double>(each) * examples;
}

double chain_scratch(const optimizers::chain& layers, std::size_t inputs, double examples);

double layer_scratch(const optimizers::layer& one, std::size_t inputs, double examples) {
  if (const auto* block = dynamic_cast<const optimizers::residual*>(&one)) {
    return chain_scratch(block->body(), inputs, examples);
  }
  if (const auto* tied = dynamic_cast<const optimizers::tied_embedding*>(&one)) {
    const std::size_t hidden = tied->words().outputs().size();
    return numbers_of(2 * hidden, examples) + chain_scratch(tied->body(), hidden, examples);
  }
  if (dynamic_cast<const optimizers::attention*>(&one) != nullptr) {
    return numbers_of(4 * inputs, examples);
  }
  if (dynamic_cast<const optimizers::convolution*>(&one) != nullptr) {
    return numbers_of(inputs, examples);  // with padding
  }
  return 0;
}

/// Two buffers of deltas, what the most demanding layer needs, and what is recomputed or unpacked.
double chain_scratch(const optimizers::chain& layers, std::size_t inputs, double examples) {
  const auto& storage = layers.storage();
  const auto section_max =
      static_cast<std::size_t>(std::ceil(std::sqrt(static_cast<double>(layers.size()))));
  std::size_t widest = 0;
  std::size_t recomputed = 0;
  std::size_t section = 0;
  double most = 0;
  for (std::size_t i = 0; i < layers.size(); ++i) {
    const auto& one = layers.at(i);
    const std::size_t outputs = one.outputs().size();
    const bool last = i + 1 == layers.size();
    const bool ends_section = ++section == section_max || one.kept() > outputs;
    std::size_t restored = 0;
    if (storage.halves) {
      restored = inputs + (last ? 0 : outputs + one.kept());
    } else if (storage.recompute && !last) {
      recomputed += one.kept() + (ends_section || one.in_place() ? 0 : outputs);
      restored = recomputed;
    }
    most = std::max(most, numbers_of(restored, examples) + layer_scratch(one, inputs, examples));
    if (ends_section) recomputed = section = 0;
    if (!last) widest = std::max(widest, outputs);
    inputs = outputs;
  }
  return numbers_of(2 * widest, examples) + most;
}

}  // namespace

activation_memory activations_of(const optimizers::model& model, std::size_t examples) {
  const auto count = static_cast<double>(examples);
  constexpr double bytes = sizeof(float);
  const double batch = numbers_of(model.features(), count);
  if (const auto* network = dynamic_cast<const optimizers::network*>(&model)) {
    const auto& layers = network->layers();
    return {bytes * numbers_of(layers.kept() + layers.outputs().size(), count),
            bytes * (batch + chain_scratch(layers, model.features(), count))};
  }
  std::size_t units = 0;
  std::size_t widest = 0;
  for (const auto& block : model.layout()) {
    if (!block.name.ends_with("bias")) continue;
    units += block.size();
    widest = std::max(widest, block.size());
  }
  return {0, bytes * (batch + numbers_of(units + 2 * widest, count))};
}

}  // namespace starling::actors
