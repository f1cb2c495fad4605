#pragma once

#include "optimizers/datasets/columns/cohort.hpp"
#include "optimizers/programs/recorder/graph.hpp"
#include "optimizers/programs/statistics/options.hpp"

namespace starling::programs {

/// The arguments of `cohort::parse`, from `where`, `derive`, `missing`, and the expressions in
/// other options.
struct cohort_texts {
  std::string where;
  std::vector<std::string> definitions;
  std::vector<std::string> codes;
  optimizers::cohort parsed;

  /// Throws: std::invalid_argument.
  explicit cohort_texts(const bundled_options& options);

  /// Records the call `Cohort`, unless there is nothing to define.
  void record(const table_slot& table) const;
};

/// The derived column that numbers the distinct values of a column.
inline std::string hashed_column(const std::string& column) {
  return "hash(`" + column + "`)";
}

std::vector<option_description> with_cohort_options(std::vector<option_description> own);

}  // namespace starling::programs
