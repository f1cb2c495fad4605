#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

/// Returns, by name, the files of a folder that transformers loads as a `GPT2LMHeadModel` with its
/// tokenizer. The weights are F32, with LoRA adapters merged.
///
/// Errors: one sentence where the model does not have the layers of GPT-2.
messages::result<std::map<std::string, std::string>, std::string> to_transformers(
    const trained_model& model);

/// The same in shards, without holding the model. Throws: std::runtime_error.
void for_each_transformers_file(const stored_model& stored, const model_file_visitor& visit);

/// Whether the folder's config.json is one that `to_transformers` has written.
bool is_transformers_export(const std::filesystem::path& folder);

}  // namespace starling::optimizers
