#pragma once

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// What two shapes become together: sizes are equal from the last on, or one is 1. Throws:
/// std::runtime_error where they are not.
onnx_shape common_shape(const onnx_shape& a, const onnx_shape& b);
/// The same numbers, repeated where the shape has a size of 1.
onnx_tensor expanded(const onnx_tensor& from, const onnx_shape& shape);
/// The i-th axis is the order[i]-th of `from`.
onnx_tensor transposed(const onnx_tensor& from, const onnx_shape& order);

}  // namespace starling::optimizers
