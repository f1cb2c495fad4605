#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::deploy {

/// The member "held_out" of a JSON object behind a comma, a line per class; nothing where there is
/// nothing to tell.
std::string held_out_member(const held_out_figures* figures);

/// Reads it from the object that holds it. Returns a complaint: the key and what it must be.
std::optional<std::string> read_held_out(const nlohmann::json& object,
                                         std::shared_ptr<const held_out_figures>& out);

/// The same two for the member "personal": the figures of the nodes' own models.
std::string personal_member(const std::vector<personal_result>& all);
std::optional<std::string> read_personal(const nlohmann::json& object,
                                         std::vector<personal_result>& out);

/// The same two for "sums".
std::string sums_member(const summed_arrays& all);
std::optional<std::string> read_sums(const nlohmann::json& object, summed_arrays& out);

/// The same two for "site_figures", which holds `run_result::sites`.
std::string sites_member(const std::vector<personal_result>& all);
std::optional<std::string> read_sites(const nlohmann::json& object,
                                      std::vector<personal_result>& out);

}  // namespace starling::deploy
