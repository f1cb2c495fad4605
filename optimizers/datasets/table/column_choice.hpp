#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// What the user says of the columns of a table.
struct column_choice {
  struct column {
    bool read = true;
    bool chosen = false;  ///< It was named, or has a type: it stays whatever it holds.
    std::optional<starling::dataset::column::use> type{};  ///< `number` or `text`.
    float factor = 1;                                      ///< For its numbers.
    bool booleans = false;  ///< Of numbers: where all are 0 or 1, `true` and `no` count as such.
  };
  std::vector<column> columns;       ///< Shape: that of the table.
  std::optional<std::size_t> label;  ///< Where it was named, by the user or as a label.
};

/// Applies data.label and data.columns to the names of a table's columns. One that is called label
/// or target is the label where the user names none.
///
/// Errors: a name that no column has, or several.
messages::result<column_choice, table_fault> choose_columns(const std::vector<std::string>& names,
                                                            const starling::dataset::csv& options);

/// The column with this name; letters in either case where no other has it; else its number,
/// from 1.
messages::result<std::size_t, table_fault> find_column(const std::vector<std::string>& names,
                                                       const std::string& wanted);

/// `find_column` in constant time. `names` must outlive it.
class column_index {
 public:
  explicit column_index(const std::vector<std::string>& names);

  [[nodiscard]] std::optional<std::size_t> find(const std::string& wanted) const;

 private:
  std::size_t size_;
  /// To the position, or to `size_` where several columns have the name.
  std::unordered_map<std::string_view, std::size_t> exact_;
  std::unordered_map<std::string, std::size_t> in_small_letters_;
};

}  // namespace starling::optimizers
