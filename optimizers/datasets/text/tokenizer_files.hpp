#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/datasets/text/bpe_tokenizer.hpp"

namespace starling::optimizers {

/// The files of a Hugging Face tokenizer, by name. A saved model has them in its metadata, under
/// the same names.
using tokenizer_files = std::map<std::string, std::string>;
using tokenizer_or_error = messages::result<std::shared_ptr<const bpe_tokenizer>, std::string>;

inline constexpr const char* no_tokenizer_files =
    "it has no tokenizer (accepted: tokenizer.json, or vocab.json with merges.txt)";
inline constexpr const char* no_such_folder =
    "there is no such folder; a model of the Hugging Face hub must be downloaded first";

/// Reads tokenizer.json, or else vocab.json and merges.txt, with tokenizer_config.json,
/// special_tokens_map.json and added_tokens.json where they exist. Null where there is neither.
///
/// Errors: one sentence with the file's name, also for each option that would give other tokens.
tokenizer_or_error parse_tokenizer(const tokenizer_files& files);

/// The same for a Hugging Face folder, a run directory, or the model.safetensors of either. The
/// error begins with the path.
tokenizer_or_error read_tokenizer(const std::filesystem::path& path);

/// The same, but a missing tokenizer is an error, too.
tokenizer_or_error require_tokenizer(const std::filesystem::path& path);

}  // namespace starling::optimizers
