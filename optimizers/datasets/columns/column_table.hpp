#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/data_options.hpp"
#include "optimizers/datasets/dataset.hpp"

namespace starling::optimizers {

/// A column to read, by its name or its number from 1.
struct column_request {
  std::string name;
  /// The declared categories. A cell becomes the index of its level. Empty: it holds numbers.
  std::vector<std::string> levels{};
  /// Reads only whether a cell is filled, whatever it holds: 1 or NaN.
  bool presence_only = false;
  bool operator==(const column_request&) const = default;
};

/// A column that is already in memory. It has numbers (NaN is missing) or texts, not both.
struct memory_column {
  std::string name;
  std::vector<double> numbers{};
  std::vector<std::string> texts{};
};

/// Columns in float64, in the order of their requests. A missing cell is NaN.
struct column_values {
  std::size_t rows = 0;
  std::vector<std::vector<double>> columns{};
  std::vector<std::string> remarks{};  ///< For the table's owner, such as a skipped row of totals.
};

/// Removes the rows in which a cell is missing, and returns their number.
std::size_t drop_incomplete_rows(column_values& values);

/// One site's table, from which named columns are read in float64. Nothing is scaled or imputed,
/// and categories are declared by the caller. Immutable; copies share the data.
///
/// Errors may quote cells and column names. Show them at the site and never send them.
class column_table {
 public:
  /// Opens `options.path`: delimited text in any dialect, JSON Lines or .xlsx, gzipped or not. Uses
  /// the options separator, decimal, header, encoding, sheet, and the factors in `columns`.
  static messages::result<column_table, data_error> open(const starling::dataset::csv& options);
  /// The same for the bytes of an unpacked file.
  static messages::result<column_table, data_error> parse(std::string bytes,
                                                          const starling::dataset::csv& options);
  /// `name` stands for the file in errors. Errors: columns of different lengths.
  static messages::result<column_table, data_error> from_columns(
      std::string name, std::vector<memory_column> columns);

  [[nodiscard]] const std::vector<std::string>& names() const;

  /// Reads the columns in one pass. In a column of numbers, true/yes and false/no are 1 and 0.
  ///
  /// Errors: an unknown column; a cell that is no finite number, or no declared level; a row with
  ///         another number of columns.
  [[nodiscard]] messages::result<column_values, data_error> read(
      const std::vector<column_request>& requests) const;

 private:
  struct source;
  explicit column_table(std::shared_ptr<const source> data);

  std::shared_ptr<const source> source_;
};

}  // namespace starling::optimizers
