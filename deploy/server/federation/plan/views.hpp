#pragma once

#include "deploy/server/federation/plan/federation_names.hpp"

namespace starling::deploy::federation {

// Tables and figures, for terminals and pages. All text is escaped here.

using table_rows = std::vector<names>;  ///< The first row is the head.

table_rows sites_table(const json& sites);
table_rows runs_table(const json& runs);
/// A row for each name, and a column for each figure.
table_rows figures_table(
    const char* title,
    const std::vector<std::pair<std::string, std::map<std::string, double>>>& rows);
table_rows results_table(const checked_results& results);
table_rows sums_table(const checked_results& results);

std::string table_html(const std::string& title, const table_rows& rows);
std::string curves_html(const std::vector<std::pair<std::string, curve_points>>& curves,
                        const std::string& sentence);
/// The runs that wait for a site's data steward, with buttons.
std::string approvals_html(const json& runs);
std::string result_html(const run_plan& plan, const checked_results& results);

}  // namespace starling::deploy::federation
