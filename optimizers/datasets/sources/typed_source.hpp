#pragma once

#include <memory>
#include <string>
#include <vector>

#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/datasets/sources/typed_column.hpp"

namespace starling::optimizers {

using shared_column = std::shared_ptr<const typed_column>;

/// The rows of a source.
struct source_rows {
  std::size_t count = 0;
  std::vector<std::uint64_t> lines{};   ///< Of each row; empty: they count from 1.
  std::vector<std::size_t> not_data{};  ///< Ascending: the empty rows of a text, and its total.
  std::vector<std::string> remarks{};   ///< On those.
  std::vector<std::size_t> excluded{};  ///< Ascending: those that `as_text` leaves blank.
};

struct source_columns {
  source_rows rows{};
  std::vector<shared_column> columns{};
};

/// What every format of a table is to its readers. Immutable once it is constructed.
class typed_source {
 public:
  typed_source() = default;
  typed_source(const typed_source&) = default;
  typed_source& operator=(const typed_source&) = default;
  virtual ~typed_source() = default;

  /// Reads only the columns at these distinct positions. Throws: std::runtime_error.
  [[nodiscard]] virtual source_columns read(const std::vector<std::size_t>& positions) const = 0;
  /// The same table by the rules of a specified reader; null where that is this source.
  /// Throws: std::runtime_error.
  [[nodiscard]] virtual std::shared_ptr<const typed_source> with_reader(reader_version) const {
    return nullptr;
  }

  std::string format;  ///< For people: "a Parquet file".
  std::vector<std::string> names;
  std::vector<std::string> units;                   ///< By column, as far as a header gives them.
  std::map<std::string, std::string> mapped_units;  ///< By name, as a mapping declares them.
  std::vector<std::string> remarks;
  char decimal = '.';
  bool may_change = false;  ///< A second reading may give other rows, as that of a query does.
};
using shared_source = std::shared_ptr<const typed_source>;

/// `source`, or what its `with_reader` gives.
shared_source source_for_reader(const shared_source& source, reader_version reader);

/// Columns that have been read already.
class stored_source : public typed_source {
 public:
  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override;

  source_columns all;
};

/// Finishes the columns, which all have `rows` cells.
source_columns finished_columns(std::vector<typed_column> columns, std::size_t rows);

/// 0, 1, … count - 1.
std::vector<std::size_t> first_positions(std::size_t count);

/// For training, whose readers take text. A column whose values all have labels has those, a null
/// column is empty, and each row stays on its line. Throws: std::runtime_error.
converted_table as_text(const std::vector<std::string>& names, const source_columns& table,
                        char decimal = '.');

}  // namespace starling::optimizers
