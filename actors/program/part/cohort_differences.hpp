#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace starling::programs {

/// Finds the cohorts of one table whose sums, added and subtracted, leave only a few rows.
class cohort_differences {
 public:
  cohort_differences(std::size_t table_rows, std::size_t smallest_cell)
      : rows_(table_rows), smallest_(smallest_cell) {}

  /// `left_out`: the ascending lines that a cohort lacks. Returns the few rows that it singles out
  /// together with the earlier ones; if there are none, 0, and it joins them.
  ///
  /// It compares every pair, and all combinations of up to 32 cohorts that divide the table into at
  /// most 4,096 parts.
  std::size_t add(const std::vector<std::uint64_t>& left_out);

 private:
  [[nodiscard]] std::size_t by_combination() const;

  std::size_t rows_;
  std::size_t smallest_;
  std::vector<std::vector<std::uint64_t>> cohorts_;
};

}  // namespace starling::programs
