#pragma once

#include <vector>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// What a layer makes of one example.
inline std::vector<float> outputs_of(const layer& one, const std::vector<float>& parameters,
                                     const std::vector<float>& inputs) {
  arena memory;
  std::vector<float> out(one.outputs().size());
  std::vector<float> kept(one.kept());
  one.forward({1, parameters.data(), inputs.data(), out.data(), kept.data(), &memory});
  return out;
}

}  // namespace starling::optimizers
