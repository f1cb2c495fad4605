#pragma once

#include <filesystem>
#include <string_view>

// The steps of writes that survive a power failure. Each returns false on failure and sets errno.
// A device, pipe or file system that has nothing to flush is no failure.

namespace starling::actors {

/// Writes all of `content` to a descriptor, without flushing it.
[[nodiscard]] bool write_fully(int file, std::string_view content);
/// Waits until the file is on the disk.
[[nodiscard]] bool flush_file(int file);
/// Waits until the directory's names are on the disk. An empty path is the working directory.
bool flush_directory(const std::filesystem::path& directory);

/// Appends and flushes whole lines, or leaves the file as it was. An unfinished last line is ended
/// first. Processes that share the file take turns. It must be open with O_RDWR | O_APPEND.
[[nodiscard]] bool append_lines(int file, std::string_view lines);

}  // namespace starling::actors
