#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/programs/statistics/options.hpp"

// Model formulas in the notation of R and statsmodels.
//
// Paper: Wilkinson and Rogers, "Symbolic Description of Factorial Models for Analysis of
//        Variance", Applied Statistics 22, 1973.

namespace starling::programs {

/// A column, or a function of one.
struct formula_variable {
  enum class function : unsigned char { none, log, sqrt, power, category };

  std::string column{};
  function applied = function::none;
  int exponent = 1;                    ///< Of `power`.
  std::optional<std::size_t> level{};  ///< In a design: the indicator of this category.

  /// As in a formula: "log(age)".
  [[nodiscard]] std::string name() const;
  bool operator==(const formula_variable&) const = default;
};

/// A product of variables: `a:b`.
using formula_term = std::vector<formula_variable>;

struct model_formula {
  formula_variable response{};  ///< The time, in `Surv(time, event)`.
  std::string event{};          ///< Empty unless the response is `Surv`.
  bool intercept = true;
  std::vector<formula_term> terms{};  ///< Main effects first, then interactions by degree.
  std::vector<formula_variable> offsets{};
  std::string start{};     ///< In `Surv(start, stop, event)`.
  std::string failures{};  ///< In `cbind(successes, failures)`.
  std::vector<std::string> strata{};
  std::map<std::string, std::string> derived{};  ///< The expression behind each column that is one.

  /// The columns on the right of `~`, and all columns: each once, in the order of first use.
  [[nodiscard]] std::vector<std::string> predictors() const;
  [[nodiscard]] std::vector<std::string> columns() const;
};

/// Throws: std::invalid_argument with the position and what is accepted there.
/// `all_columns`: what `.` stands for.
model_formula parse_formula(std::string_view text,
                            const std::vector<std::string>& all_columns = {});
/// Reads the options `formula` and `columns`.
model_formula option_formula(const bundled_options& options);

/// A column of the design matrix: the product of its variables. The intercept has none.
struct design_column {
  std::string name;
  formula_term variables;
};

inline constexpr std::size_t design_columns_max = 1000;

/// Expands categories to indicators with R's treatment contrasts. The intercept comes first.
/// `independent`: interactions leave out what earlier terms span.
///
/// Throws: std::invalid_argument for a function of a category, `C(x)` without levels, no column
///         or too many.
std::vector<design_column> design_columns(const model_formula& formula,
                                          const declared_levels& levels, bool independent = true);

}  // namespace starling::programs
