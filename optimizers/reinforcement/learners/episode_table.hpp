#pragma once

#include <string>
#include <vector>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/reinforcement/policies/trajectory.hpp"

namespace starling::optimizers {

/// Reads logged episodes from a table with one row for each step, in order. Its columns are
/// `episode`, `action`, `reward` and the observation: `state` if states are discrete, else the
/// environment's names or `observation_0` and so on. Other columns are ignored.
///
/// Errors: one sentence that begins with `file`.
messages::result<std::vector<trajectory>, std::string> read_episodes(
    const column_table& table, const std::string& file, const environment_spec& spaces);

}  // namespace starling::optimizers
