#pragma once

#include <map>
#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// Returns epsilon with three decimals, rounded up.
[[nodiscard]] std::string epsilon_text(double epsilon);

/// Returns "epsilon 1.250", with a warning where the noise is seeded; empty without privacy.
[[nodiscard]] std::string round_epsilon_text(const round_report& round);

/// Returns the guarantee and its mechanism in one line.
[[nodiscard]] std::string privacy_text(const privacy_summary& privacy);

/// Returns which figures beside the model the guarantee does not cover.
[[nodiscard]] std::string local_figures_text(const privacy_summary& privacy);

/// Returns the member "privacy" of run.json, without its name.
[[nodiscard]] std::string privacy_json(const privacy_summary& privacy);

/// Reads the member "privacy" of run.json, if there is one. Returns what is wrong with it.
[[nodiscard]] std::optional<std::string> read_privacy(const nlohmann::json& run,
                                                      std::optional<privacy_summary>& out);

/// Returns the metadata of a model file.
[[nodiscard]] std::map<std::string, std::string> privacy_notes(const privacy_summary& privacy);

}  // namespace starling::deploy
