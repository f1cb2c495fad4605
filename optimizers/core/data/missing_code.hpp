#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <format>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/run_cause.hpp"

namespace starling::optimizers {

/// Among a column's codes for missing values, it says that its numbers are what they seem.
inline constexpr std::string_view no_missing_code = "none";

inline bool has_no_missing_code(const std::vector<std::string>& codes) {
  return std::ranges::contains(codes, no_missing_code);
}

/// The first finding of `undeclared_missing_code`, with its column; null if there is none.
inline const attributions::value_type* find_missing_code(const attributions& causes) {
  const auto found = std::ranges::find(causes, run_cause::undeclared_missing_code,
                                       [](const auto& one) { return one.second.cause; });
  return found != causes.end() ? &*found : nullptr;
}

/// The second line of the error for such a finding.
inline std::string missing_code_hint(const std::string& column, bool is_program) {
  if (is_program) {
    return std::format(
        "\nhint: if it is, add --missing {0}=CODE, or `missing: [CODE]` to the variable of a "
        "study; "
        "if it is a real value, write {1} for CODE",
        column, no_missing_code);
  }
  return std::format(
      "\nhint: if it is, set `data.variables: {{{0}: {{missing: [CODE]}}}}`; if it is a real "
      "value, "
      "write {1} for CODE",
      column, no_missing_code);
}

/// A finding if -9, -99, -999 or -9999 is the only negative number of a column, and occurs twice.
inline std::optional<std::string> undeclared_missing_code(std::span<const double> column) {
  double code = 0;
  std::size_t count = 0;
  for (const double x : column) {
    if (std::isnan(x) || x >= 0) continue;
    if (count++ > 0 && x != code) return std::nullopt;
    code = x;
  }
  if (count < 2 || (code != -9 && code != -99 && code != -999 && code != -9999))
    return std::nullopt;
  return std::to_string(static_cast<int>(code)) +
         " is its only negative value, and may be a code for a missing one";
}

}  // namespace starling::optimizers
