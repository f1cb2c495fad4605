#include "optimizers/core/layers/layer.hpp"

#include "optimizers/core/layers/layer_description.hpp"

namespace starling::optimizers {

std::string to_string(const layer_shape& s) {
  const auto channels = std::to_string(s.channels);
  if (s.pixels() == 1) return channels;
  return std::to_string(s.height) + " × " + std::to_string(s.width) + " × " + channels;
}

layer_description layer::describe() const {
  return {layer_kind::opaque{}};
}

std::size_t layer::dimension() const {
  std::size_t all = 0;
  for (const auto& block : layout()) all += block.size();
  return all;
}

}  // namespace starling::optimizers
