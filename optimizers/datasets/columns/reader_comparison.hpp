#pragma once

#include <optional>
#include <string>

#include "optimizers/datasets/columns/column_table.hpp"

namespace starling::optimizers {

/// Training takes the labels of a column; statistics may also take its codes.
enum class table_use : unsigned char { training, statistics };

/// The first column to which readers 1 and 2 give different values. The name is empty if they find
/// different columns. None if they agree, or if reader 1 cannot read the table.
///
/// Cost: reads all columns twice.
std::optional<std::string> reader_dependent_column(const column_table& table, table_use use);

/// The same for the file of a training. None for a pipe, and for a file that cannot be opened.
std::optional<std::string> reader_dependent_column(starling::dataset::csv file);

}  // namespace starling::optimizers
