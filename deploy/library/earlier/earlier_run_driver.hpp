#pragma once

#include <filesystem>

namespace starling::deploy {

/// Keeps the run in `folder` as FOLDER.1, FOLDER.2 and so on, where it still verifies, and removes
/// its results from `folder`. Where no folder can be made beside it, the copy is FOLDER/earlier.N.
/// Returns the copy.
///
/// Throws: filesystem_error; nothing is removed before all is copied.
std::filesystem::path move_run_aside(const std::filesystem::path& folder);

}  // namespace starling::deploy
