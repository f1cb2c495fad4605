#pragma once

#include <functional>
#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

using onnx_shortcut = std::function<onnx_tensor(const onnx_call&)>;

/// For each node, a faster way to compute it for inference, or an empty function. The numbers of
/// constants that only such a node reads move into it.
std::vector<onnx_shortcut> take_shortcuts(onnx_file& file);

}  // namespace starling::optimizers
