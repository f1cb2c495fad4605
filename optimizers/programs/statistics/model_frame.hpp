#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/statistics/formula.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

/// The data slot with the complete rows, and the one that only counts all rows.
inline constexpr const char* complete_rows_slot = "table";
inline constexpr const char* all_rows_slot = "all_rows";

/// Builds and compiles a module, with each data slot bound to the site's table.
/// Throws: std::invalid_argument if it exceeds a limit of the compiler.
program_file compile_for_tables(const module& program);

/// Adds the sites' values at the centre, like `graph::sum`.
using site_total = std::function<value(const std::string& name, const value& at_sites)>;
site_total sum_of_all_sites(graph& g);

/// Records the outputs `rows` (complete) and `all_rows`, and returns the former.
value count_rows(graph& g, const site_total& pooled);
/// Adds the facts `rows` and `dropped_rows`. Returns false, with a failure, if no row is complete.
bool report_rows(const program_outputs& outputs, program_results& results);

/// For each element of `x`, `start` plus the number of edges below it, by binary search.
///
/// `edges` has `count` ascending entries from each `start` on. `count` is a power of two, and the
/// last of these entries is not read. With `at_or_below`, an equal edge counts too.
value count_edges(const value& x, const value& edges, value start, std::size_t count,
                  bool at_or_below);
/// The same for fixed edges of any number, from 0. A value within rounding error of an edge equals
/// it.
value count_edges(const value& x, std::vector<double> edges, bool at_or_below);

enum class model_family : std::uint8_t { gaussian, binomial, poisson, survival, negative_binomial };

/// A formula with its categories.
struct model_terms {
  model_family family;
  model_formula formula;
  declared_levels levels;
  std::vector<design_column> columns{};
  std::string weights{};
  bool keeps_missing = false;  ///< Trees: a missing predictor is NaN, and its row stays.
  bool has_log_link = false;   ///< Binomial, with risk ratios instead of odds ratios.

  [[nodiscard]] std::vector<std::string> names() const;

  /// Reads the options `formula` and `levels`. Without `keep_intercept`, categories are coded as
  /// if there were one. Throws: std::invalid_argument.
  model_terms(const bundled_options& options, model_family of, bool keep_intercept);
};
/// Reads the option `family`; "linear" and "logistic" are accepted too.
model_family option_family(const bundled_options& options);

/// The rows of a model at the sites. A value that the model cannot take, such as a negative count,
/// is replaced by 1 and counted, so that `report_model_rows` can name it.
class model_frame {
 public:
  model_frame(graph& g, const model_terms& terms);

  /// float64[rows, columns]
  value design();
  /// float64[rows]. Two declared categories become 0 and 1.
  value variable(const formula_variable& of);
  value response() { return variable(terms_.formula.response); }
  value event() { return variable({.column = terms_.formula.event}); }
  /// int64[rows]
  value category(const std::string& column);
  value plus_offsets(value predictor);
  /// As `count_rows`, and the output `valid_rows`.
  value count(const site_total& pooled, bool check_categories = true);

 private:
  [[nodiscard]] table_slot::missing missing_in(const std::string& column) const;

  graph& graph_;
  const model_terms& terms_;
  table_slot table_;
  std::map<std::string, value> numbers_;
  std::map<std::string, value> categories_;
  values valid_;
};

/// As `report_rows`. It also fails if rows have values that the model cannot take.
bool report_model_rows(const model_terms& terms, const program_outputs& outputs,
                       program_results& results);

/// The options that several programs have.
option_description formula_option();
option_description levels_option();
option_description columns_option();
option_description breaks_option();

option_description dot_columns_option();

}  // namespace starling::programs
