#pragma once

#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/data_options.hpp"

namespace starling::optimizers {

/// What a user says about the data of a private run, in place of what the rows would show.
struct declared_schema {
  std::vector<starling::dataset::declared_column> columns{};  ///< Of a table.
  std::vector<std::string> classes{};
};

/// Reads the bytes of a table so that each example depends on its own row alone. All rows are in
/// `train` of the result, scaled; `test` is null.
///
/// The first line names the columns, unless `options.header` says that there are no names. Only
/// that line decides the separator. The decimal sign is a point and the encoding Unicode, unless
/// the options name others. An undeclared word sets none of its column's inputs. A row without a
/// declared class is left out. Remarks count such rows and quote nothing from them.
///
/// Errors: a declared column that is missing; a cell that is no number; an incomplete schema, for
///         which the message has a template made from the column names alone.
messages::result<data_split, data_error> read_declared_table(std::string bytes,
                                                             const starling::dataset::csv& options,
                                                             const declared_schema& schema);

/// The inputs and classes of a declared table, without rows: for a host that has no table.
messages::result<data_split, data_error> empty_declared_table(starling::dataset::csv options,
                                                              const declared_schema& schema);

}  // namespace starling::optimizers
