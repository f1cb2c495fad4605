#pragma once

#include <string>
#include <vector>

#include "optimizers/programs/recorder/value.hpp"

namespace starling::programs {

/// A data slot. All its values have the same rows: those with no missing value in any column that
/// the part reads, apart from the columns that it reads with `missing::keep`.
///
/// Records Column, Category and Design in the domain `starling.data`, with the attributes
/// `columns`, `levels` and `keep_missing`.
class table_slot {
 public:
  enum class missing : bool { drop, keep };

  table_slot(graph& owner, std::string slot, std::string place);

  /// float64[rows]. A missing value that is kept is NaN.
  [[nodiscard]] value column(const std::string& name, missing rows = missing::drop,
                             source_line line = source_line::here()) const;
  /// int64[rows]: the position of each cell's text in `levels`. A missing value that is kept is -1.
  /// Any other text stops the run.
  [[nodiscard]] value category(const std::string& name, const std::vector<std::string>& levels,
                               missing rows = missing::drop,
                               source_line line = source_line::here()) const;
  /// float64[rows, 1 + columns]: a column of ones, then these.
  [[nodiscard]] value design(const std::vector<std::string>& columns,
                             source_line line = source_line::here()) const;
  /// float64[rows, columns]: a Design with the attribute `intercept` set to 0.
  [[nodiscard]] value matrix(const std::vector<std::string>& columns,
                             source_line line = source_line::here()) const;
  /// float64[rows] of ones. Their sum is the number of rows.
  [[nodiscard]] value ones(source_line line = source_line::here()) const;

  [[nodiscard]] graph& owner() const { return *owner_; }
  [[nodiscard]] const std::string& slot() const { return slot_; }
  [[nodiscard]] const std::string& place() const { return place_; }

 private:
  graph* owner_;
  std::string slot_;
  std::string place_;
};

}  // namespace starling::programs
