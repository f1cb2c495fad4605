#pragma once

#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "actors/core/reports/run_result.hpp"

// The outcome of a shared search in run.json and in evaluations.csv.

namespace starling::deploy {

/// Begins with a comma; empty for null.
std::string search_member(const search_outcome* found);
/// Returns what is wrong, if anything is.
std::optional<std::string> read_search(const nlohmann::json& root, run_result& out);

std::string_view to_string(messages::evaluation_status status);
/// One row for each call.
std::string evaluations_csv(const search_outcome& found);

}  // namespace starling::deploy
