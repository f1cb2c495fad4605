#pragma once

#include "deploy/server/federation/plan/run_details.hpp"

namespace starling::deploy::federation {

// Tables and figures, for terminals and pages. All text is escaped here.

using table_rows = std::vector<names>;  ///< The first row is the head.

table_rows sites_table(const json& sites);
table_rows runs_table(const json& runs);
/// What each site grants each project.
table_rows grants_table(const json& sites);
table_rows catalogue_table(const json& sites);
/// Those of a researcher, or all for an empty name.
json projects_of(const roster& members, const std::string& researcher);
table_rows projects_table(const json& projects);
/// A row for each name, and a column for each figure.
table_rows figures_table(
    const char* title,
    const std::vector<std::pair<std::string, std::map<std::string, double>>>& rows);
table_rows results_table(const checked_results& results);

/// Tables with their titles. None is empty.
using titled_tables = std::vector<std::pair<std::string, table_rows>>;
titled_tables result_tables(const checked_results& results);
/// The figures of the runs, what differs between them, and then the estimates of statistics.
titled_tables comparison_tables(const std::vector<known_run>& runs);

std::string page_text(const std::string& text);
/// `first_cell` gives the HTML in place of the first cell of a row, from 0.
std::string table_html(const std::string& title, const table_rows& rows,
                       const std::function<std::string(std::size_t)>& first_cell = {});
/// One plot of the losses and one of the accuracies, with up to eight curves each.
std::string curves_html(const std::vector<std::pair<std::string, curve_points>>& curves,
                        const std::string& sentence);
/// Its warnings, figures, curves and inputs.
std::string run_html(const known_run& run);
std::string result_html(const known_run& run);
/// A whole page that needs no other file.
std::string document_html(const std::string& over, const std::string& title,
                          const std::string& body);

}  // namespace starling::deploy::federation
