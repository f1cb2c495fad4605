#pragma once

#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

/// Throws std::runtime_error if a node has an input, attribute or value that its operator would
/// ignore although it can change the result.
void check_onnx_signature(const onnx_node& node);

}  // namespace starling::optimizers
