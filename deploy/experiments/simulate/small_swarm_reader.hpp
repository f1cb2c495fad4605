#pragma once

#include <string>

#include "actors/simulator/scenario_draw.hpp"

namespace starling::deploy {

/// Reads the settings of features as `--set` would. Its `read` throws std::logic_error for a
/// setting that is wrong in itself.
[[nodiscard]] actors::settings_reader small_swarm_reader();

/// The scenario as a swarm file. Comments list the faults that the file cannot express.
[[nodiscard]] std::string swarm_file_of(const actors::scenario& drawn);

}  // namespace starling::deploy
