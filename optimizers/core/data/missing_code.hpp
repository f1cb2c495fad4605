#pragma once

#include <cmath>
#include <cstddef>
#include <optional>
#include <span>
#include <string>

namespace starling::optimizers {

/// A warning if -9, -99, -999 or -9999 is the only negative number of a column, and occurs twice.
inline std::optional<std::string> missing_code_warning(std::span<const double> column) {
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
         " is its only negative value, and counts as a number; if it stands for a missing value, "
         "declare that in a dictionary";
}

}  // namespace starling::optimizers
