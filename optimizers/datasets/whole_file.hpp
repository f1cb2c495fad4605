#pragma once

#include <filesystem>
#include <string>

#include "messages/types/result.hpp"

namespace starling::optimizers {

/// Returns the bytes of a regular file of at most 4 GiB, as they are stored.
///
/// Errors: one sentence with the path and the cause.
messages::result<std::string, std::string> read_whole(const std::filesystem::path& path);

}  // namespace starling::optimizers
