#pragma once

#include <filesystem>
#include <string>

namespace starling::actors {

/// For the folder of a database with a write-ahead log, which needs a local disk. Empty unless it
/// is on a network file system.
std::string network_storage_warning(const std::filesystem::path& folder);

}  // namespace starling::actors
