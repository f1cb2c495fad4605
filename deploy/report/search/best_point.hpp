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

/// A table of the point of any search, and beside it the progress of a shared one; empty where
/// there is no point.
std::string best_point_figure(const run_result& result);

}  // namespace starling::deploy
