#pragma once

#include <string>
#include <utility>
#include <vector>

#include "actors/core/reports/run_result.hpp"

// What a search has found, for its report and its summary.

namespace starling::deploy {

/// With all its digits.
std::string value_text(const optimizers::variable_value& value);
/// "300 of 300, 14 failed, 21 checks".
std::string evaluations_text(const search_counts& counts);

/// A table of the point of any search; empty where there is none.
std::string best_point_figure(const run_result& result);
/// The best value against the calls, also those before a resume; empty where they are not known.
std::string improvements_figure(const search_outcome& found);

}  // namespace starling::deploy
