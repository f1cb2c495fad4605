#pragma once

#include <set>
#include <string>
#include <vector>

#include "optimizers/programs/analysis/grades.hpp"

namespace starling::programs {

/// One value that a part transmits.
struct disclosed_value {
  std::string name{};
  std::string kind{};  ///< broadcast, sum, combine or send.
  std::string to{};
  tensor_type type{};
  grade level = grade::open;
  double times = 1;  ///< At most: the product of the bounds of its loops.
  provenance origin{};
  std::int64_t parameters = 0;  ///< As of `disclosure`.
};

/// All that can leave one part.
struct disclosure {
  std::set<std::string> columns{};  ///< That the part reads, whether or not they reach an exit.
  std::vector<disclosed_value> values{};
  std::set<std::string> protocols{};  ///< Slots that send messages of their own, of public values.
  double rounds = 0;
  /// The widest operand of a `Cross` over rows that reaches an exit, for the rule on parameters
  /// per row.
  std::int64_t parameters = 0;
  std::vector<std::string>
      cohorts{};            ///< The filters, derived columns and missing-value codes, as text.
  bool names_site = false;  ///< A column says which site a row is from.
  /// The noise multiplier of one Gaussian mechanism that equals all its `NoisySums`; 0: it has
  /// none.
  double noise = 0;
  bool reads_exactly = false;  ///< It calls a component in any other way.

  /// The most numbers that leave in a whole run.
  [[nodiscard]] double numbers(axis_sizes axes) const;
  [[nodiscard]] bool reveals_rows() const;
  /// Over all values.
  [[nodiscard]] provenance origin() const;
};

disclosure derive_disclosure(const std::vector<node>& part, const type_table& types,
                             const grade_table& grades);

/// The lines `reveals` (first, if any), `reads`, `sends` and `in all`. `rows_read` follows the
/// columns in parentheses, such as "596 complete rows". Control characters are escaped.
std::string to_text(const disclosure& leaves, const std::string& rows_read = {});

}  // namespace starling::programs
