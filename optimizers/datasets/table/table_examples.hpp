#pragma once

#include <cstdint>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/table_values.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Whether the last row adds up the others; never where data.columns speaks of all columns.
bool has_total_row(const table_values& table, const column_roles& roles,
                   const starling::dataset::csv& options);

/// Makes examples of the rows that have a label, but for a row of totals.
///
/// A column of numbers is one input; where training rows lack some, these get the median of the
/// others, and a second input says 1. A column of words is one input for each word of the training
/// rows, which says 1 in theirs. Then inputs and real targets are scaled.
/// Classes are numbered in sorted order: by value where all are numbers, else as text.
messages::result<data_split, data_error> make_examples(const table_values& table,
                                                       const column_roles& roles,
                                                       const starling::dataset::csv& options,
                                                       std::uint64_t seed);

}  // namespace starling::optimizers
