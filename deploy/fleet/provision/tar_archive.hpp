#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "deploy/fleet/archived_file.hpp"

namespace starling::deploy {

/// The bytes of a tar archive (POSIX ustar) with these files, of nobody in particular.
///
/// Throws: invalid_argument where a name is too long for one.
std::string tar_archive(const std::vector<archived_file>& files, std::chrono::sys_seconds changed);

}  // namespace starling::deploy
