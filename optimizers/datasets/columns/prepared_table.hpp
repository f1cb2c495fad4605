#pragma once

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"
#include "optimizers/datasets/table/dialect.hpp"

namespace starling::optimizers {

/// A mapped table with its dictionary, its derived columns and its cohort applied.
struct prepared_columns {
  std::vector<std::string> names;
  source_columns all;                     ///< `rows.excluded` are outside the cohort.
  std::vector<std::string> categories{};  ///< The columns that the dictionary declares as such.
  std::vector<std::string> remarks{};
  attributions causes{};  ///< Of `remarks`.
};

/// `table` has no unit factors: those of `options` only serve the cohort.
messages::result<prepared_columns, table_fault> prepare_columns(
    column_table table, const starling::dataset::csv& options);

/// Applies the mapping, the dictionary and the derived columns of `stored.options`, for a reader of
/// training or prediction. Without a `dialect`, `stored.text` has the bytes of a file of any
/// format.
messages::result<table_text, table_fault> prepare_table(table_text stored,
                                                        const table_dialect* dialect);

}  // namespace starling::optimizers
