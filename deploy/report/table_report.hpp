#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "deploy/report/figures/report_input.hpp"

// What a report says of the table that was learned from.

namespace starling::deploy {

/// `to_json` of the result, with the member "table" if there is one.
std::string run_json(const report_input& input);
/// That member of such a text; null where it has none, or one that cannot be read.
std::shared_ptr<const optimizers::table_summary> table_in_run_json(std::string_view text);

/// "R² 0.82 beside 0 for the mean"; empty without held-out examples.
std::string beside_trivial_model(const held_out_figures& figures);

/// The table, its label, the figure and the columns; empty without a table.
std::string table_figure(const report_input& input);

}  // namespace starling::deploy
