#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "optimizers/datasets/table/dialect.hpp"

namespace starling::optimizers {

/// "line 3" or "lines 3, 7-9 and 12 more", for ascending lines.
std::string lines_text(std::span<const std::uint64_t> lines, std::size_t ranges_max = 10);

/// Sets `rows_end` before final rows named Total, Mean and the like, if their numbers confirm it. A
/// single row of sums is left to `has_total_row`.
void find_footer(std::string_view text, table_dialect& dialect);

}  // namespace starling::optimizers
