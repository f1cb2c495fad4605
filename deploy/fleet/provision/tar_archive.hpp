#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace starling::deploy {

struct archived_file {
  std::string name;  ///< With folders; at most 100 bytes.
  std::string content;
  unsigned rights = 0644;  ///< As chmod takes them.
};

/// The bytes of a tar archive (POSIX ustar) with these files, of nobody in particular.
///
/// Throws: invalid_argument where a name is too long for one.
std::string tar_archive(const std::vector<archived_file>& files, std::chrono::sys_seconds changed);

}  // namespace starling::deploy
