#pragma once

#include <string>
#include <vector>

#include "optimizers/core/data/table_schema.hpp"

namespace starling::optimizers {

struct table_misfit {
  attribution why;  ///< Its subject is the column.
  std::string text;
};

/// The warnings of the table's reader that have a cause, and the columns in which at least
/// `options.smallest_cell` rows have a category or class that the schema lacks. There are none if
/// the table cannot be read.
std::vector<table_misfit> misfits_of_table(const table_schema& schema,
                                           const starling::dataset::csv& options);

}  // namespace starling::optimizers
