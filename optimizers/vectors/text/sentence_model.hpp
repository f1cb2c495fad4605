#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"

namespace starling::optimizers {

/// Loads a BERT-style ONNX model with the vocab.txt and the settings of its Hugging Face folder.
/// `path` is the ONNX file or the folder. Errors: one sentence with the path and the cause.
messages::result<std::shared_ptr<const text_embedder>, std::string> load_sentence_model(
    const std::filesystem::path& path);

}  // namespace starling::optimizers
