#pragma once

#include <string>

#include "optimizers/layers/layer.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"

namespace starling::deploy {

/// What a layer is made of in ONNX. `input`: examples × height × width × channels, or of an
/// embedding the tokens; `parameters`: the layer's own. Returns the output, shaped like that.
///
/// Throws: std::invalid_argument where ONNX has nothing of the kind, as for layers of one's own.
std::string add_layer(const optimizers::layer& one, const optimizers::layer_shape& inputs,
                      const std::string& input, const float* parameters, onnx_graph& to);

}  // namespace starling::deploy
