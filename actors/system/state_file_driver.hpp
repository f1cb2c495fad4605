#pragma once

#include <filesystem>
#include <memory>

#include "optimizers/state.hpp"

namespace starling::actors {

/// An empty file without a name in `folder`, which ends with its last owner; null if it cannot be
/// made.
std::shared_ptr<optimizers::state_file> temporary_state_file(const std::filesystem::path& folder);

/// A regular file, to be read also after it has been replaced; null if it cannot be opened.
std::shared_ptr<optimizers::state_file> open_state_file(const std::filesystem::path& path);

}  // namespace starling::actors
