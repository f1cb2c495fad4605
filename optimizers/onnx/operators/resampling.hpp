#pragma once

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// Pad and Resize, which change the size of one axis after the other.
onnx_table resampling_operations();

}  // namespace starling::optimizers
