#pragma once

#include <filesystem>

#include "optimizers/networks/stack/layer_text.hpp"

namespace starling::optimizers {

/// The layer `embed_text onnx`: a model of ONNX makes one vector of the tokens of a text, and is
/// not trained. The file is read when the layer is made.
///
/// Shape: its first input is given 1 × tokens, with zeros behind the text; one with "mask" in its
///        name 1 for each token of the text, any other zeros. Its first output is 1 × width, or
///        1 × tokens × width, of which the mean over the text is taken.
embedder_factory onnx_embedder(std::filesystem::path file);

}  // namespace starling::optimizers
