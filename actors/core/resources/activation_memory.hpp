#pragma once

#include <cstddef>

#include "optimizers/core/models/model.hpp"

namespace starling::actors {

/// The bytes that one thread needs to compute a gradient, besides parameters and the gradient.
struct activation_memory {
  double stored = 0;   ///< Written by the forward pass and held until the backward pass.
  double scratch = 0;  ///< Deltas and temporaries; an estimate.
};

/// Exact in `stored` for a network. Any other model is taken for fully connected layers, one for
/// each bias in its layout.
activation_memory activations_of(const optimizers::model& model, std::size_t examples);

}  // namespace starling::actors
