#pragma once

#include <string>

#include <cstddef>
#include <cstdint>
#include "optimizers/core/layers/layer.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"

namespace starling::optimizers {

/// A size as the integer that ONNX stores.
inline std::int64_t onnx_size(std::size_t size) {
  return static_cast<std::int64_t>(size);
}

/// What a layer is made of in ONNX. `input`: examples × height × width × channels, or of an
/// embedding the tokens; `parameters`: the layer's own. Returns the output, shaped like that.
///
/// Throws: std::invalid_argument where ONNX has nothing of the kind, as for layers of one's own.
std::string add_layer(const layer& one, const layer_shape& inputs, const std::string& input,
                      const float* parameters, onnx_graph& to);

}  // namespace starling::optimizers
