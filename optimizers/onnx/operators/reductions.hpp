#pragma once

#include <vector>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// For each axis of its first input, whether a Reduce node removes it.
std::vector<bool> reduced_axes(const onnx_call& call);

/// Adds along these axes in row-major order. They remain with size 1.
onnx_tensor summed(const onnx_tensor& from, const std::vector<bool>& axes);

}  // namespace starling::optimizers
