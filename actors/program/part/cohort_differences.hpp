#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace starling::programs {

/// Finds the cohorts of one table whose sums, added and subtracted, leave only a few rows.
class cohort_differences {
 public:
  cohort_differences(std::size_t table_rows, std::size_t smallest_cell)
      : rows_(table_rows), smallest_(smallest_cell) {}

  static constexpr std::size_t cohorts_max = 64;
  static constexpr std::size_t parts_max = 32'768;  ///< Into which the cohorts divide the table.

  /// `left_out`: the ascending lines that a cohort lacks. Returns the few rows that it singles out
  /// together with the earlier ones; if there are none, 0, and it joins them. Nothing: it is
  /// beyond the limits, so it might single out rows, and does not join them.
  std::optional<std::size_t> add(const std::vector<std::uint64_t>& left_out);

 private:
  [[nodiscard]] std::optional<std::size_t> by_combination() const;

  std::size_t rows_;
  std::size_t smallest_;
  std::vector<std::vector<std::uint64_t>> cohorts_;
};

}  // namespace starling::programs
