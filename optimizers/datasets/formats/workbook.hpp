#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/datasets/zip/zip_archive.hpp"

namespace starling::optimizers {

/// Of sheets, relationships, number formats and cell styles, each. Excel allows 65,490 styles.
inline constexpr std::size_t workbook_entries_max = 100'000;

/// What the sheets of an .xlsx file share (ECMA-376, part 1, section 18).
struct workbook {
  struct sheet {
    std::string name;
    std::string part;  ///< Its file in the archive.
    bool hidden = false;
  };
  std::vector<sheet> sheets;  ///< In the order of their tabs, without chart sheets.
  std::string strings;        ///< All shared strings, one after the other.
  std::vector<std::size_t> string_ends;
  std::vector<bool> is_date_style;  ///< By the number of a cell style.
  bool counts_from_1904 = false;
  bool asks_for_calculation = false;  ///< Its writer has not computed the formulas.

  [[nodiscard]] std::optional<std::string_view> shared_string(std::size_t number) const;
};

/// Errors: as of `read_xml_part`; more entries or bytes than the limits or the memory allow.
messages::result<workbook, data_error> read_workbook(const zip_archive& archive,
                                                     std::uint64_t bytes_max);

/// Whether a number format such as "dd/mm/yyyy" shows a date or a time of day.
bool is_date_format(std::string_view code);

/// "2024-05-17", "2024-05-17 08:30:00" or "08:30:00"; nothing outside the years 1900 to 9999.
std::optional<std::string> serial_date_text(double days, bool counts_from_1904);

/// Replaces the escapes of control characters, such as "_x000D_", by blanks.
std::string without_cell_escapes(std::string_view text);

/// The same for days since 30 December 1899, in the years 1000 to 9999.
std::optional<std::string> calendar_text(double days);

/// The ranges, such as "A1:C31", of a sheet's tables that declare their last row as totals.
messages::result<std::vector<std::string>, data_error> ranges_with_totals(
    const zip_archive& archive, const std::string& sheet_part, std::uint64_t bytes_max);

}  // namespace starling::optimizers
