#pragma once

#include <filesystem>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// The table reader of a run that starts from this model: the one that it records, else
/// `data.reader`, else the one that the local tables show. `own_table`: a host's `--data`.
/// Unspecified where the model leaves the choice to the run.
/// Throws: invalid_swarm where the reader matters and is unknown.
reader_version reader_of_start(const std::filesystem::path& path, const swarm_options& options,
                               const std::filesystem::path& own_table);

}  // namespace starling::deploy
