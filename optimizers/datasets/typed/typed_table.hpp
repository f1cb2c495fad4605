#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "optimizers/datasets/columns/prepared_table.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/typed/cells.hpp"

namespace starling::optimizers {

/// A site's table as typed columns, after its mapping and its cohort. Not thread-safe.
class typed_table {
 public:
  /// Reads `options.in_memory`, or else `bytes`, or else what `options.path` names.
  static messages::result<typed_table, data_error> open(
      const starling::dataset::csv& options, std::optional<std::string> bytes = std::nullopt);

  typed_table(typed_table&&) = default;
  typed_table& operator=(typed_table&&) = default;
  typed_table(const typed_table&) = delete;
  typed_table& operator=(const typed_table&) = delete;
  ~typed_table() = default;

  [[nodiscard]] const starling::dataset::csv& options() const { return options_; }
  [[nodiscard]] const prepared_columns& source() const { return source_; }
  /// A column without a header has its number, from 1, and a second x is x.1.
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }
  [[nodiscard]] const std::string& format() const { return format_; }
  /// The positions in the source of the rows that have data and are in the cohort.
  [[nodiscard]] const std::vector<std::uint32_t>& rows() const { return rows_; }
  /// Of those rows.
  column_cells& cells(std::size_t column) { return cells_.at(column); }
  [[nodiscard]] std::uint64_t line(std::size_t row) const;

  /// What the options say of the columns. `is_site`: they may leave out one that only others have.
  [[nodiscard]] messages::result<column_choice, table_fault> choice(bool is_site) const;

  [[nodiscard]] data_error error(const table_fault& fault) const;
  /// None where so many examples fit into the limits and the memory.
  [[nodiscard]] std::optional<data_error> size_error(std::uint64_t examples,
                                                     std::uint64_t inputs) const;

 private:
  typed_table(starling::dataset::csv options, prepared_columns source, std::string format);

  starling::dataset::csv options_;
  prepared_columns source_;
  std::vector<std::string> names_;
  std::string format_;
  std::vector<std::uint32_t> rows_;
  std::vector<column_cells> cells_;
};

}  // namespace starling::optimizers
