#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "messages/types/result.hpp"
#include "optimizers/data_options.hpp"

namespace starling::deploy {

/// Adds `--set`, for the keys of the swarm file that say how a table is written.
void add_table_format_flag(CLI::App& command, std::vector<std::string>& sets);

/// Returns the format that these values of `--set` describe; the caller sets its path.
messages::result<starling::dataset::csv, std::string> table_format(
    const std::vector<std::string>& sets);

/// Removes `data.arrays=…` from `sets`, and returns the names; none if it is not there.
messages::result<std::vector<std::string>, std::string> take_array_names(
    std::vector<std::string>& sets);

}  // namespace starling::deploy
