#pragma once

#include <set>

#include "actors/program/part/part.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"

namespace starling::programs {

/// For the table's owner: what was assumed, and the lines that were dropped. `every_line` also
/// lists those that the filter excludes, and shortens no list.
inline std::set<std::string> table_remarks(const std::map<std::string, table_summary>& tables,
                                           bool every_line = false) {
  std::set<std::string> remarks;
  for (const auto& [slot, read] : tables) {
    remarks.insert(read.remarks.begin(), read.remarks.end());
    for (const auto& [column, lines] : read.incomplete_lines)
      remarks.insert("dropped for a missing '" + column +
                     "': " + optimizers::lines_text(lines, every_line ? SIZE_MAX : 10));
    if (every_line && !read.excluded_lines.empty())
      remarks.insert("excluded by the filter: " +
                     optimizers::lines_text(read.excluded_lines, SIZE_MAX));
  }
  return remarks;
}

}  // namespace starling::programs
