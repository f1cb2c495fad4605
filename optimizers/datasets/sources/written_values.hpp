#pragma once

#include <optional>
#include <string_view>

#include "optimizers/datasets/sources/typed_column.hpp"

// Numbers and dates that a typed source hands over as text, in one exact form.

namespace starling::optimizers {

/// Of "-12.50" or "1e3". It has no separators of thousands, and may be NaN or infinite.
std::optional<double> written_number(std::string_view text);
/// Days since 1970, of "2024-05-17" or "2024-05-17 10:30:00.5". A final zone is ignored.
std::optional<double> written_days(std::string_view text);

/// Adds a cell of the column's kind, which is a number, a date or a text. An empty one is missing.
/// One that does not fit, or an integer beyond 2^53, makes the column one of texts.
void add_written(std::string_view text, typed_column& to);

}  // namespace starling::optimizers
