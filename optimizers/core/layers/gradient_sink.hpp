#pragma once

#include <functional>
#include <span>

namespace starling::optimizers {

/// Takes one finished piece of a gradient. `place` is where it belongs in the whole gradient.
using gradient_sink = std::function<void(float* place, std::span<const float> piece)>;

}  // namespace starling::optimizers
