#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"

namespace starling::optimizers {

/// Returns the bytes of a regular file of at most 4 GiB, as they are stored.
///
/// Errors: one sentence with the path and the cause.
messages::result<std::string, std::string> read_whole(const std::filesystem::path& path);

/// Returns `size` bytes from `offset` on, or fewer where the file ends. The file may have any size.
///
/// Errors: as above.
messages::result<std::string, std::string> read_part(const std::filesystem::path& path,
                                                     std::uintmax_t offset, std::uintmax_t size);

/// Whether a file that begins with these bytes is the placeholder that Git leaves without Git LFS.
inline bool is_lfs_pointer(std::string_view start) {
  return start.starts_with("version https://git-lfs");
}
inline constexpr const char* lfs_pointer_advice =
    "it is a Git LFS pointer, not the file itself: run `git lfs pull` in its repository";

}  // namespace starling::optimizers
