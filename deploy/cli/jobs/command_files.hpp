#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace starling::deploy {

/// What the server takes in one request.
inline constexpr std::size_t content_mebibytes_max = 51;

/// Returns the files that a worker needs to run `command`: those that it reads inside the working
/// directory, and `extra`, the files and directories after `--file`. Says on stderr which files are
/// not sent.
///
/// Throws: CLI::ValidationError if a file is missing, too large, or outside the working directory.
std::vector<std::string> files_to_upload(const std::vector<std::string>& command,
                                         const std::vector<std::string>& extra);

}  // namespace starling::deploy
