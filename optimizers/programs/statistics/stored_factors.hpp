#pragma once

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

inline constexpr const char* unit_factors_table = "unit_factors";

/// Adds a table to the results and their analyses, unless no site has a factor. `by_site` has all
/// sites.
void store_factors(const std::map<std::string, std::map<std::string, float>>& by_site,
                   program_results& results);

/// `table` with the factors of `site`, or those that all sites had, unless it has its own.
/// Throws: std::invalid_argument if the sites' factors differ and none of them is named.
optimizers::column_table with_stored_factors(const program_results& fitted,
                                             const optimizers::column_table& table,
                                             const std::string& site,
                                             std::vector<std::string>& remarks);

/// Adds a remark for each variable of a study that has another unit or implausible values in
/// `table`.
void compare_with_variables(const program_results& fitted, const optimizers::column_table& table,
                            std::vector<std::string>& remarks);

}  // namespace starling::programs
