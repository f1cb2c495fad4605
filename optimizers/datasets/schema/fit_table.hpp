#pragma once

#include <string>

#include "optimizers/core/data/table_schema.hpp"

namespace starling::optimizers {

/// `fit_table` for readers 1 and 2, whose schemas say by the name of an input what it holds.
messages::result<fitted_table, data_error> fit_table_by_names(
    std::string bytes, const table_schema& schema, const starling::dataset::csv& options);

}  // namespace starling::optimizers
