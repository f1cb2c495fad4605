#pragma once

#include <cstddef>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"

namespace starling::optimizers {

inline constexpr std::size_t json_record_bytes_max = std::size_t{1} << 22U;
inline constexpr std::size_t json_depth_max = 16;
inline constexpr std::size_t json_name_bytes_max = 1'000;

/// Whether a text begins as JSON does, and as no header of delimited text would.
bool looks_like_json(std::string_view text);

/// One row for each JSON object: one object a line, or all of them in one array. Keys are columns,
/// in any order. A nested value is the column "outer.inner" or "list.1". A key that is absent,
/// `null` and Python's `NaN` are missing values. Comment lines between objects are skipped.
///
/// Cost:   the text is parsed twice, first for its keys.
/// Errors: with its line, what is no JSON object, has a key twice, or exceeds a limit.
messages::result<converted_table, data_error> convert_json_lines(std::string_view text,
                                                                 const conversion_options& options);

}  // namespace starling::optimizers
