#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/inference/model/trained_model.hpp"

// A model as `save_pretrained` of Hugging Face's transformers writes it. All errors are one
// sentence that begins with a path.

namespace starling::optimizers {

/// Returns the folder if `path` is such a folder, of any architecture, or its model.safetensors.
/// A model that Starling has saved is none, whatever lies beside it.
std::optional<std::filesystem::path> transformers_folder_of(const std::filesystem::path& path);

/// Reads config.json alone.
messages::result<decoder_shape, std::string> read_transformers_shape(
    const std::filesystem::path& folder);

/// Returns the folder's weights in the order of `of`, which must have the same layers.
messages::result<messages::tensor, std::string> read_transformers_parameters(
    const std::filesystem::path& folder, const model& of);

/// Returns the model with its tokenizer. It sees as many tokens as it has positions, up to 4,096.
messages::result<trained_model, std::string> read_transformers_model(
    const std::filesystem::path& folder);

/// Returns those files of the folder that the functions above may read.
std::vector<std::filesystem::path> transformers_files(const std::filesystem::path& folder);

}  // namespace starling::optimizers
