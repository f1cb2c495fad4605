#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/data_options.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/word_book.hpp"

namespace starling::optimizers {

/// A column as it was read.
struct table_column {
  std::size_t position = 0;  ///< In the file.
  std::string name;          ///< Or its number.
  bool named = true;         ///< By the file.
  bool chosen = false;       ///< By the user: it stays whatever it holds.
  bool mixed = false;        ///< It is words, though most of its cells are numbers.
  bool words = false;        ///< Its cells are numbers of words in `book`.
  bool counts = true;        ///< Each number is one more than the last one above it.
  std::size_t filled = 0;
  std::string first_word{};  ///< The first filled cell that is no number.
  word_book book{};
  std::string unit{};  ///< Written beside its numbers, as in "50 kg".
};

/// A table in memory.
struct table_values {
  std::vector<table_column> columns;
  std::size_t rows = 0;
  /// Shape: rows × columns, one row after the other; a missing cell is NaN.
  std::vector<float> cells;
  std::vector<std::uint64_t> lines{};  ///< Of each row in the file.
  bool may_have_total = true;

  [[nodiscard]] float at(std::size_t row, std::size_t column) const {
    return cells[row * columns.size() + column];
  }
};

/// Reads the columns that `choice` does not leave out. A column holds numbers where all that is
/// filled is one; a few other words among many numbers are refused, more make it one of words.
///
/// Memory: 4 bytes for each cell.
/// Errors: a row with another number of columns; no number in a column of numbers; more than
///         `elements_max` cells.
messages::result<table_values, table_fault> read_values(std::string_view text,
                                                        const table_dialect& how,
                                                        const column_choice& choice);

/// By column: the unit in its cells, unless `options` convert it by a factor.
std::map<std::string, std::string> cell_units_of(const table_values& table,
                                                 const starling::dataset::csv& options);

}  // namespace starling::optimizers
