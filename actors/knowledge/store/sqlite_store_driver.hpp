#pragma once

#include <filesystem>
#include <memory>

#include "actors/knowledge/log/record_store.hpp"

namespace starling::knowledge {

/// Opens or creates `folder`/knowledge.sqlite, readable by its owner only, and locks it until the
/// store is destroyed.
///
/// Errors: storage if another agent uses the folder, if the file is not a knowledge store, or if a
///         newer release wrote it.
messages::result<std::shared_ptr<record_store>, error> open_store(
    const std::filesystem::path& folder);

}  // namespace starling::knowledge
