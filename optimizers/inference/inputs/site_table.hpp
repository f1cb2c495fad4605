#pragma once

#include <string>
#include <vector>

#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"

namespace starling::optimizers {

/// What a model and its run's folder record about the training tables.
struct training_tables {
  const table_schema& schema;
  const unit_factors& units;
  const input_range& range;
  const std::vector<held_out_split>& splits;
};

/// `fit_table` with these unit factors.
messages::result<fitted_table, data_error> fit_table_with_factors(std::string bytes,
                                                                  const table_schema& schema,
                                                                  starling::dataset::csv options,
                                                                  const column_factors& factors);

/// Reads a table from a site that the user has not named. It gets the factors of the site whose
/// training table it is. Otherwise it gets the default ones, unless these put most of its rows
/// outside the training range and the factors of exactly one other site do not. Whatever was
/// assumed is in the remarks of the result.
///
/// Cost: reads the table once for each distinct set of factors.
messages::result<fitted_table, data_error> fit_table_of_any_site(
    std::string bytes, const training_tables& training, const starling::dataset::csv& options);

}  // namespace starling::optimizers
