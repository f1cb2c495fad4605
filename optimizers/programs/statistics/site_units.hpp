#pragma once

#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

// Finds columns whose mean at one site is more than twice or less than half that at the others.
// Sites send only sums, so this also works with masks.

/// Takes a site's own means of each column and of its square.
void record_unit_check(const value& means, const value& mean_squares, const value& rows);
/// The same from float64[rows, columns], in which NaN is missing.
void record_unit_check(const value& x);

void report_unit_check(const std::vector<std::string>& columns, const program_outputs& outputs,
                       program_results& results);

}  // namespace starling::programs
