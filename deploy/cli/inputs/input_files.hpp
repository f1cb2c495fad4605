#pragma once

#include <cstddef>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

// Which local files a run reads, so that it can be repeated on another machine.

namespace starling::deploy {

/// A file that a command reads.
struct local_input {
  enum class state : unsigned char {
    present,
    missing,  ///< The command needs it, and it does not exist on this machine.
    secret,   ///< A key, passphrase or token. Whether it exists is not checked.
  };

  /// Relative to the working directory, possibly with "..", unless the command or the swarm file
  /// names it by an absolute path: a copy of that file elsewhere would not be found.
  std::filesystem::path path;
  std::string named_by;  ///< The key or flag: "data.path", "--start-from".
  state found = state::present;

  bool operator==(const local_input&) const = default;
};
using local_inputs = std::vector<local_input>;

/// How a command uses a path.
enum class path_use : unsigned char {
  required,     ///< A file, or a directory with the files below it.
  if_present,   ///< The same, but the command does not need it to exist.
  idx_set,      ///< The four IDX files that are found at or below the path.
  parameters,   ///< A safetensors file, or the one in a run directory.
  saved_model,  ///< The same with the files beside it that belong to it, or an ONNX model.
  secret,
  not_read,
};

/// A path as a key or flag gives it.
struct named_path {
  std::filesystem::path path;
  path_use use;
  std::string named_by;

  bool operator==(const named_path&) const = default;
};

/// The most files that one command may read.
inline constexpr std::size_t input_files_max = 100'000;

/// Returns the files that the paths stand for, each once, sorted by path. A file that is named as a
/// secret is a secret, whatever else names it.
///
/// Errors: a directory cannot be read; there are more than `input_files_max` files.
messages::result<local_inputs, std::string> list_input_files(std::span<const named_path> paths);

}  // namespace starling::deploy
