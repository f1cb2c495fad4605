#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/memory_column.hpp"
#include "optimizers/data_options.hpp"

namespace starling::optimizers {

class typed_source;
struct source_columns;

/// A column to read, by its name or its number from 1.
struct column_request {
  std::string name;
  /// The declared categories. A cell becomes the index of its level. Empty: it holds numbers.
  std::vector<std::string> levels{};
  /// Reads only whether a cell is filled, whatever it holds: 1 or NaN.
  bool presence_only = false;
  enum class form : unsigned char {
    plain,
    match,  ///< A cell that is none of `levels` is -1.
    hash,   ///< A whole number that equal cells share.
    date,   ///< Days since 1970, from a date that begins with its year.
    day_first,
    month_first
  };
  form read_as = form::plain;
  std::vector<std::string> missing_codes{};
  /// A cell that does not fit is missing, so that no single row can stop a private program.
  bool lenient = false;
  bool operator==(const column_request&) const = default;
};

/// Columns in float64, in the order of their requests. A missing cell is NaN.
struct column_values {
  std::size_t rows = 0;
  std::vector<std::vector<double>> columns{};
  std::vector<std::string> remarks{};  ///< For the table's owner, such as a skipped row of totals.
  /// Only from `column_table::view`. One that is not empty stands for its entry of `columns`.
  std::vector<std::span<const double>> views{};
  std::vector<std::uint64_t> lines{};  ///< Of each row; empty: they count from 1.
  attributions causes{};               ///< Of `remarks`.

  [[nodiscard]] std::span<const double> cells(std::size_t column) const {
    return column < views.size() && !views[column].empty() ? views[column] : columns[column];
  }
  [[nodiscard]] std::uint64_t line(std::size_t row) const {
    return lines.empty() ? row + 1 : lines[row];
  }
  /// Replaces the views by copies in `columns`.
  void copy_views();
};

/// Removes the rows in which a cell is missing, and returns their number.
std::size_t drop_incomplete_rows(column_values& values);

/// One site's table, from which named columns are read in float64. Nothing is scaled or imputed,
/// and categories are declared by the caller. Immutable; copies share the data.
///
/// Errors may quote cells and column names. Show them at the site and never send them.
class column_table {
 public:
  /// Opens `options.path`: a table of any format, a pipe or a query. Uses the options separator,
  /// decimal, header, encoding, sheet and mapping, and the factors in `columns`.
  static messages::result<column_table, data_error> open(const starling::dataset::csv& options);
  /// The same for the bytes of an unpacked file.
  static messages::result<column_table, data_error> parse(std::string bytes,
                                                          const starling::dataset::csv& options);
  /// `name` stands for the file in errors. Errors: columns of different lengths.
  static messages::result<column_table, data_error> from_columns(
      std::string name, std::vector<memory_column> columns);

  /// The same as the table at `options.path`, with its mapping and factors.
  static messages::result<column_table, data_error> from_mapped_columns(
      std::vector<memory_column> columns, const starling::dataset::csv& options);
  static messages::result<column_table, data_error> from_source(
      std::shared_ptr<const typed_source> source, const starling::dataset::csv& options);

  [[nodiscard]] const std::vector<std::string>& names() const;
  /// Its names, units and remarks.
  [[nodiscard]] const typed_source& origin() const;
  /// The factors of `columns`, by the name of their column.
  [[nodiscard]] std::map<std::string, float> factors() const;

  /// Reads these columns in one pass, and keeps them for later requests. A name that it lacks and
  /// a fault in the file are left for those to report.
  void prefetch(const std::vector<std::string>& names) const;
  /// The columns at these positions as their source has typed them, with all its rows.
  [[nodiscard]] messages::result<source_columns, data_error> typed(
      const std::vector<std::size_t>& positions) const;

  /// In a column of numbers, true/yes and false/no are 1 and 0.
  ///
  /// Errors: an unknown column; a cell that is no finite number, or no declared level; a row with
  ///         another number of columns.
  [[nodiscard]] messages::result<column_values, data_error> read(
      const std::vector<column_request>& requests) const;
  /// The same without copies of columns of numbers in memory. Read the result through `cells`, and
  /// only while a copy of the table exists.
  [[nodiscard]] messages::result<column_values, data_error> view(
      const std::vector<column_request>& requests) const;

  /// The cells of a column as they are written.
  [[nodiscard]] messages::result<std::vector<std::string>, data_error> texts(
      const std::string& name) const;

  /// The table with its empty rows and a row of totals, for a prediction of each.
  [[nodiscard]] column_table with_every_row() const;
  /// The table without the rows whose entry is false. Their cells are not examined.
  [[nodiscard]] column_table only_rows(std::vector<bool> kept) const;
  /// The table with these factors instead of its own. Those of columns that it lacks are ignored.
  [[nodiscard]] column_table with_factors(const std::map<std::string, float>& factors) const;

  /// As its options say. Columns in memory do not depend on it.
  [[nodiscard]] reader_version reader() const;
  /// The same table by the rules of another reader. A query runs again.
  [[nodiscard]] messages::result<column_table, data_error> with_reader(
      reader_version version) const;

 private:
  struct source;
  explicit column_table(std::shared_ptr<const source> data);

  std::shared_ptr<const source> source_;
  bool every_row_ = false;
  std::vector<bool> kept_;                ///< Empty: all.
  std::map<std::size_t, float> factors_;  ///< By position.
};

}  // namespace starling::optimizers
