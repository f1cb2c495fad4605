#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "optimizers/core/data/typed_schema.hpp"

namespace starling::optimizers {

/// How a run has read one column.
struct column_summary {
  std::string name;
  column_type type = column_type::number;
  column_use use = column_use::input;
  std::size_t levels = 0;  ///< Categories with an input of their own, or classes.
  bool pools_others = false;
  bool marks_missing = false;
  std::string unit{};
  bool operator==(const column_summary&) const = default;
};

/// What a report says of the table that a run has learned from.
struct table_summary {
  std::string name;
  std::vector<column_summary> columns{};
  /// The rows of this process.
  std::uint64_t train = 0;
  std::uint64_t validation = 0;
  std::uint64_t test = 0;
  /// Shape: the members whose examples are in this process.
  std::vector<std::size_t> validation_by_site{};
};

column_summary summary_of(const schema_column& column);

/// "number, in kg; missing values are marked", or "left out: it counts the rows".
std::string describe_column(const column_summary& column);

/// A line for each column; beyond `lines_max`, only the others than plain numbers, and a count.
std::vector<std::string> column_lines(const table_summary& table, std::size_t lines_max = 40);

}  // namespace starling::optimizers
