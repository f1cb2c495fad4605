#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/columns/row_expression.hpp"

namespace starling::optimizers {

/// The rows and columns that an analysis makes of a table. Its functions throw
/// std::invalid_argument.
struct cohort {
  std::optional<row_expression> filter{};
  /// Each may use those before it. It hides a column of the table that has its name.
  std::vector<std::pair<std::string, row_expression>> derived{};
  std::map<std::string, std::vector<std::string>> missing_codes{};

  /// `definitions`: the name and expression of each derived column, in turn. `codes`: the column
  /// and text of each missing-value code, in turn. An empty `where` keeps all rows.
  static cohort parse(const std::string& where, const std::vector<std::string>& definitions,
                      const std::vector<std::string>& codes);

  /// Null unless it is one of the first `visible` derived columns.
  [[nodiscard]] const row_expression* find(const std::string& name,
                                           std::size_t visible = SIZE_MAX) const;
  /// The table's columns that the expressions read.
  [[nodiscard]] std::set<std::string> sources() const;
  [[nodiscard]] bool names_site() const;
};

struct cohort_reading {
  std::string site{};
  bool lenient = false;  ///< See `column_request`.
  /// Sees each value by which the analyst could single out rows, with its name for a message.
  std::function<void(const std::string& what, std::span<const double> values)> inspect{};
  std::vector<std::uint64_t> excluded_lines{};  ///< A result: those that the filter leaves out.
};

/// As `column_table::read`. A row whose filter is missing is excluded.
column_values read_cohort(const cohort& definition, const column_table& table,
                          const std::vector<column_request>& requests, cohort_reading& reading);

}  // namespace starling::optimizers
