#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::optimizers {

/// The columns of a table that may identify people, as positions in `typed_table::names()`.
struct table_identifiers {
  std::vector<std::size_t> columns;   ///< Ascending.
  std::optional<std::size_t> person;  ///< Says whose each row is. None where nobody repeats.
};

/// Judges all columns by name and content, also those that `data.columns` leaves out, and with the
/// rows that `data.where` excludes. `data.person` declares a column. `data.non_identifying` and
/// `allowed` exempt columns. docs/reference/table-readers.md has the rules.
///
/// Cost: one pass over each column of text, and a sample of the others for each suspect.
table_identifiers find_identifiers(typed_table& table, std::span<const std::size_t> allowed = {});

/// Returns the least number of rows that certainly belong to `people` different persons.
std::size_t rows_covering_people(typed_table& table, const table_identifiers& identifiers,
                                 std::size_t people);

/// Some rows of a column, with equal values numbered alike.
struct value_numbers {
  std::vector<std::uint32_t> by_row;  ///< From 0. Each missing cell has a number of its own.
  std::size_t count = 0;              ///< Of different numbers.
  std::size_t missing = 0;

  [[nodiscard]] std::size_t values() const { return count - missing; }
  [[nodiscard]] bool repeats() const { return count < by_row.size(); }
};

/// `rows`: positions in `column`.
value_numbers number_values(const typed_column& column, std::span<const std::uint32_t> rows);

}  // namespace starling::optimizers
