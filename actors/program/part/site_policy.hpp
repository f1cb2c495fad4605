#pragma once

#include <chrono>
#include <cstddef>
#include <limits>
#include <optional>
#include <set>
#include <string>

namespace starling::programs {

/// What a site lets a program do. The limits on memory, work and time also apply to the centre.
struct site_policy {
  static constexpr double unlimited = std::numeric_limits<double>::infinity();

  /// The columns that a program may read; none: all.
  std::optional<std::set<std::string>> columns{};
  /// The fewest rows behind a non-empty cell of a sum that leaves. 0 and 1 turn the rule off.
  std::size_t smallest_cell = 5;
  /// Limits the width of a `cross` that leaves, relative to the site's rows.
  double parameters_per_row = 0.33;
  /// The most numbers that one run may send.
  double budget = unlimited;
  /// The component types and control operators whose results may leave, and the protocols that may
  /// send. `*` allows all.
  std::set<std::string> components{};
  /// Whether values per row may leave through `reveal`.
  bool reveal = false;

  double memory_bytes_max = 16e9;
  double operations_max = 1e13;
  std::chrono::seconds duration_max = std::chrono::hours{24};
  /// Whether the cell rule also counts the rows that two columns of a square `cross` have in
  /// common.
  bool pairs = true;
  /// Whether a program may merge or withhold small cells. Otherwise they stop it.
  bool withhold = true;
  /// The most categories that a column may have at the site, in all and for each of its rows.
  double levels_max = unlimited;
  double levels_per_row = unlimited;
  /// Whether a bundled program with masked sums may have the cell rule applied to their total.
  bool total_cells = false;

  /// Ends the message of a stop by the cell rule.
  [[nodiscard]] const char* cell_rule_hint() const {
    const bool is_default = smallest_cell == site_policy().smallest_cell && pairs;
    return is_default ? "; the policy `standard` is less strict" : "";
  }

  /// DataSHIELD's default thresholds.
  static site_policy standard() {
    return {.smallest_cell = 3, .pairs = false, .levels_max = 40, .levels_per_row = 0.33};
  }

  /// For data that needs no protection. It keeps the limits on memory, work and time.
  static site_policy permissive() {
    return {
        .smallest_cell = 0, .parameters_per_row = unlimited, .components = {"*"}, .reveal = true};
  }
};

}  // namespace starling::programs
