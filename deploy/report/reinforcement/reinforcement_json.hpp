#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// The member "reinforcement" of run.json, with the comma before it; empty for other runs.
std::string reinforcement_member(const run_result& result);

/// Reads that member into a result that has its rounds. Returns what is wrong with it, if anything.
std::optional<std::string> read_reinforcement(const nlohmann::json& root, run_result& into);

}  // namespace starling::deploy
