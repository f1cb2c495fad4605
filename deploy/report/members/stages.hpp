#pragma once

#include <nlohmann/json_fwd.hpp>

#include "actors/core/reports/run_result.hpp"

// The stages of a split model in run.json and report.html. Without stages, the texts are empty.

namespace starling::deploy {

/// Begins with a comma.
std::string stages_member(const std::vector<stage_summary>& all);
/// Returns what is wrong, if anything is.
std::optional<std::string> read_stages(const nlohmann::json& root, std::vector<stage_summary>& out);
std::string stages_figure(const std::vector<stage_summary>& all);

/// "the ends, 21 to 23".
std::string blocks_text(std::uint64_t part, std::uint64_t first, std::uint64_t count);

}  // namespace starling::deploy
