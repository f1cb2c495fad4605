#pragma once

#include <cstddef>
#include <vector>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/programs/statistics/options.hpp"

namespace starling::programs {

/// Returns points of the option `grid` at which every count of events and of censored rows, in each
/// of the tables, is 0 or at least `smallest_cell`. Each interval ends as early as it can. Empty if
/// there are none. Any subset of the result passes too.
///
/// The result depends on the rows: it is for the tables' owner. Throws: std::invalid_argument.
std::vector<double> propose_time_grid(const bundled_options& options,
                                      const std::vector<optimizers::column_table>& tables,
                                      std::size_t smallest_cell);

}  // namespace starling::programs
