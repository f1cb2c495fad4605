#pragma once

#include <filesystem>
#include <span>
#include <vector>

#include "optimizers/options.hpp"

namespace starling::deploy {

/// The best point of an earlier search, for `--start-from`; with `takes_model`, also the
/// parameters of a trained model. Throws: invalid_swarm.
std::vector<double> start_point_in(const std::filesystem::path& run_directory, bool takes_model,
                                   std::span<const objective::variable> variables = {});

}  // namespace starling::deploy
