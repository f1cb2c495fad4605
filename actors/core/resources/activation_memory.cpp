#include "actors/core/resources/activation_memory.hpp"

#include <algorithm>

#include "optimizers/registry.hpp"

namespace starling::actors {

activation_memory activations_of(const optimizers::model& model, std::size_t examples) {
  const auto count = static_cast<double>(examples);
  constexpr double bytes = sizeof(float);
  const double batch = static_cast<double>(model.features()) * count;
  if (const auto& measure = optimizers::modules().network_activations) {
    if (const auto numbers = measure(model, count))
      return {bytes * numbers->first, bytes * (batch + numbers->second)};
  }
  std::size_t units = 0;
  std::size_t widest = 0;
  for (const auto& block : model.layout()) {
    if (!block.name.ends_with("bias")) continue;
    units += block.size();
    widest = std::max(widest, block.size());
  }
  return {0, bytes * (batch + static_cast<double>(units + 2 * widest) * count)};
}

}  // namespace starling::actors
