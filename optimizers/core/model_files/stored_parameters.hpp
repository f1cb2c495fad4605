#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

inline const parameter_block* find_block(const safetensors_model& file, const std::string& name) {
  const auto found =
      std::ranges::find_if(file.layout, [&](const auto& block) { return block.name == name; });
  return found == file.layout.end() ? nullptr : &*found;
}

/// The parameters in the order of a model's blocks; empty where the file has others. `without`:
/// what adapters hold that the file has not; empty: it has to have them.
inline messages::tensor in_order(const safetensors_model& file, const optimizers::model& of,
                                 messages::tensor without = {}) {
  const bool adapts = !without.empty();
  if (!adapts && file.parameters.size() != of.dimension()) return {};
  auto out = adapts ? std::move(without) : messages::tensor::uninitialised(of.dimension());
  const auto to = out.mutate();
  std::size_t taken = 0;
  for (const auto& block : of.layout()) {
    const auto* found = find_block(file, block.name);
    if (found == nullptr && adapts && block.name.find(".lora_") != std::string::npos) continue;
    ++taken;
    if (found == nullptr || found->shape != block.shape) return {};
    const auto from = file.parameters.values().subspan(found->offset, block.size());
    std::ranges::copy(from, to.begin() + static_cast<std::ptrdiff_t>(block.offset));
  }
  return taken == file.layout.size() ? out : messages::tensor();
}

}  // namespace starling::optimizers
