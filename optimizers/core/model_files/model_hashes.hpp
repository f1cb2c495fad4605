#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <filesystem>
#include "optimizers/core/model_files/safetensors.hpp"

/// The hashes that reveal damage to a model file; see docs/reference/model-file.md. They are not
/// signatures: anyone who can write the file can compute them again.
namespace starling::optimizers {

/// Adds `metadata_version`, `tensor_order`, `content_hash` and `metadata_hash` to `metadata`.
/// `blocks` tile `parameters`, ascending by offset.
void add_hashes(std::map<std::string, std::string>& metadata,
                const std::vector<parameter_block>& blocks, std::span<const float> parameters);

/// Checks the file against its hashes and removes the keys of `add_hashes` from its metadata. What
/// cannot be checked is added to its warnings. `converted_from`: the dtype of its tensors, if they
/// were not all F32.
///
/// Returns why the file must be rejected, if it must.
std::optional<std::string> check_hashes(safetensors_model& file, const std::string& converted_from);

/// The same for a file on disk, which it reads in pieces.
std::optional<std::string> check_file_hashes(const std::filesystem::path& path,
                                             struct safetensors_header& header);

/// What a run's folder calls the file of the layer `embed_text onnx`.
inline constexpr const char* embedder_file_name = "embedder.onnx";

/// BLAKE2b-256 of such a file, which the model's metadata record. Errors: it cannot be read.
messages::result<std::string, std::string> embedder_hash(const std::filesystem::path& file);

}  // namespace starling::optimizers
