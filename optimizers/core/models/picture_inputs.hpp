#pragma once

#include <cstddef>
#include <span>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// What the examples of a data set are to a network.
struct picture_inputs {
  layer_shape shape;
  bool planes = false;  ///< One channel stands after the other, not pixel after pixel.
};

/// `shape`: as a file has it, height × width, or with 1 to 4 channels behind or before. Without
/// one, a square number of features is a picture in grey, as in tables of pixels; else plain
/// numbers.
picture_inputs inputs_of(std::span<const std::size_t> shape, std::size_t features);

}  // namespace starling::optimizers
