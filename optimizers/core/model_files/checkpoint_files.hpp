#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"

// A checkpoint ends with the files that make it a model, and stands for a folder of them:
// CHECKPOINT/NAME is one of these files. See docs/reference/checkpoint.md.

namespace starling::optimizers {

/// Beside a model, if a table that was read there has a mapping: docs/reference/model-file.md.
inline constexpr const char* mappings_file_name = "mappings.json";

/// In the metadata of a shared model, and in run.json: the nodes keep some layers for themselves.
inline constexpr const char* personal_layers_key = "personal_layers";

struct embedded_file {
  std::size_t offset = 0;  ///< In the checkpoint.
  std::size_t size = 0;
  std::string hash;  ///< Empty for a model file, which has its own hashes.
};
using embedded_files = std::map<std::string, embedded_file>;

/// `start`: the first bytes of a checkpoint of `file_bytes`, at least up to the end of its header.
/// Any bytes give its files, of which there may be none, or one sentence that says why not.
messages::result<embedded_files, std::string> parse_embedded_files(std::string_view start,
                                                                   std::size_t file_bytes);

/// Whether it is a checkpoint of any version that is not sealed.
bool is_checkpoint(const std::filesystem::path& path);

/// The checkpoint that holds CHECKPOINT/NAME. Any other path stays as it is.
std::filesystem::path containing_file(const std::filesystem::path& path);

/// `path`: CHECKPOINT/NAME, or a checkpoint for its model.safetensors.
///
/// Errors: one sentence with the path; it says how to get the model of a checkpoint that has none.
messages::result<embedded_file, std::string> find_embedded_file(const std::filesystem::path& path);

/// As `read_whole`, and also for what `find_embedded_file` takes.
messages::result<std::string, std::string> read_saved_file(const std::filesystem::path& path);

/// Whether there is such a file, in a folder or in a checkpoint.
bool has_saved_file(const std::filesystem::path& path);

}  // namespace starling::optimizers
