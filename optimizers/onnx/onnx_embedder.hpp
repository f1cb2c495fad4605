#pragma once

#include <filesystem>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/stack/layer_text.hpp"

namespace starling::deploy {

/// What a run's folder calls the file, beside the model that was learned with it.
inline constexpr const char* embedder_file_name = "embedder.onnx";

/// BLAKE2b-256 of such a file, which the model's metadata record. Errors: it cannot be read.
messages::result<std::string, std::string> embedder_hash(const std::filesystem::path& file);

/// The layer `embed_text onnx`: a model of ONNX makes one vector of the tokens of a text, and is
/// not trained. The file is read when the layer is made.
///
/// Shape: its first input is given 1 × tokens, with zeros behind the text; one with "mask" in its
///        name 1 for each token of the text, any other zeros. Its first output is 1 × width, or
///        1 × tokens × width, of which the mean over the text is taken.
optimizers::embedder_factory onnx_embedder(std::filesystem::path file);

}  // namespace starling::deploy
