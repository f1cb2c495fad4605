#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"

namespace starling::optimizers {

/// The limits of the format itself.
inline constexpr std::size_t sheet_rows_max = 1'048'576;
inline constexpr std::size_t sheet_columns_max = 16'384;

/// Whether the bytes of a file are a ZIP archive that names a workbook.
bool is_workbook(std::string_view bytes);

/// One sheet of an .xlsx file. `sheet`: its name, or its number from 1;
/// empty: the first visible one with two columns or more, else with one.
///
/// Numbers are taken as they are stored, not as they are shown; dates become ISO 8601 text; a
/// formula is its stored result.
/// Memory: the shared strings, and twice the text that results.
/// Errors: a damaged file; no such sheet; a formula that was never computed; a limit.
messages::result<converted_table, data_error> convert_xlsx(std::string bytes,
                                                           const std::string& sheet,
                                                           const conversion_options& options);

}  // namespace starling::optimizers
