#pragma once

#include <filesystem>

namespace starling::actors {

/// Of every file that is derived from rows without noise.
inline constexpr auto private_file_mode =
    std::filesystem::perms::owner_read | std::filesystem::perms::owner_write;

/// For a writer that opens `path` by itself: creates it empty with that mode, or closes an existing
/// regular file to others. A problem is left to the writer to meet.
void make_private_file(const std::filesystem::path& path);

}  // namespace starling::actors
