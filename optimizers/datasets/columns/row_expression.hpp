#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

/// A function of one row, in a subset of R's notation: docs/reference/programs/cohorts.md.
struct row_expression {
  enum class kind : unsigned char { number, text, column, call };

  kind what = kind::number;
  std::string name{};  ///< The text, the column, or the function or operator.
  double number = 0;
  std::vector<row_expression> arguments{};

  [[nodiscard]] bool is(std::string_view function) const {
    return what == kind::call && name == function;
  }
  [[nodiscard]] bool calls(std::string_view function) const;
  void add_columns(std::set<std::string>& to) const;
  /// The items of `c(…)`, or else this expression.
  [[nodiscard]] std::span<const row_expression> items() const;
  /// Throws: std::invalid_argument unless the items are increasing numbers.
  [[nodiscard]] std::vector<double> increasing_numbers() const;
  /// Of `cut`, one for each interval. Two may be the same.
  [[nodiscard]] std::vector<std::string> interval_names() const;
  /// The texts that it can give, in order; none for a number.
  [[nodiscard]] std::vector<std::string> texts() const;
};

/// Throws: std::invalid_argument with the position and what is accepted there.
row_expression parse_row_expression(std::string_view text);

}  // namespace starling::optimizers
