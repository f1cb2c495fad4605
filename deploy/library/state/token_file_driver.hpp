#pragma once

#include <filesystem>
#include <string>

#include "messages/types/result.hpp"

namespace starling::deploy {

/// 48 hexadecimal digits from the operating system's entropy.
std::string fresh_token();

/// The first line of a file that its owner alone may read.
///
/// Errors: a sentence where it cannot be read, or is not 16 or more printable ASCII characters.
messages::result<std::string, std::string> read_token_file(const std::filesystem::path& file);

/// Reads the file, which first gets a fresh token if it is missing. Of several processes that do
/// so at once, all read the same. A missing folder is made for its owner alone.
///
/// Throws: std::runtime_error.
std::string stored_token(const std::filesystem::path& file);

/// In the user's state folder: what a run's metrics need beyond loopback, unless given another.
inline constexpr const char* user_metrics_token_file = "metrics.token";

}  // namespace starling::deploy
