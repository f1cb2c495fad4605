#pragma once

#include <filesystem>
#include <vector>

namespace starling::deploy {

/// The best point of an earlier search, or the parameters of its model: `--start-from`.
/// Throws: invalid_swarm.
std::vector<double> start_point_in(const std::filesystem::path& run_directory);

}  // namespace starling::deploy
