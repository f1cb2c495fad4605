#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "optimizers/datasets/typed/identifiers.hpp"

namespace starling::optimizers {

/// Whose each row of a table is, so that a threshold counts people.
class row_owners {
 public:
  /// Each row is another person's.
  row_owners() = default;
  explicit row_owners(const value_numbers& persons);

  /// Returns how many people have a row in each cell. `cell_of(row)` is `cells` or more for none.
  template <class CellOf>
  [[nodiscard]] std::vector<std::size_t> people_by_cell(std::size_t rows, std::size_t cells,
                                                        CellOf cell_of) const {
    std::vector<std::size_t> people(cells), last(cells, rows);
    for (std::size_t i = 0; i < rows; ++i) {
      const auto [person, row] = at(i);
      const std::size_t cell = cell_of(row);
      if (cell < cells && std::exchange(last[cell], person) != person) ++people[cell];
    }
    return people;
  }

  /// Whether at least `people` have a value that is not NaN.
  [[nodiscard]] bool have_values(std::span<const double> values, std::size_t people) const;

  /// The mean of the least values of the `people` with the lowest, and likewise the highest.
  /// At least so many must have a value.
  [[nodiscard]] std::pair<double, double> mean_extremes(std::span<const double> values,
                                                        std::size_t people) const;

 private:
  /// The person and the row at a place in the order by person.
  [[nodiscard]] std::pair<std::size_t, std::size_t> at(std::size_t place) const {
    if (order_.empty()) return {place, place};
    return order_[place];
  }

  std::vector<std::pair<std::uint32_t, std::uint32_t>> order_;
};

}  // namespace starling::optimizers
