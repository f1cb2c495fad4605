#pragma once

#include <cstdint>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Whether a layer's way back fits its way forward: |g - d| / |d| of what `backward` says, g, and
/// of central differences, d, over all parameters and inputs of three random examples.
///
/// Of a layer that is right it is below 0.02. Cost: two passes for each parameter and input, so
/// try a layer of some hundred.
double gradient_error(const layer& what, const layer_shape& inputs, std::uint64_t seed = 1);

}  // namespace starling::optimizers
