#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {

struct conversion_options {
  std::uint64_t bytes_max = 0;  ///< Of the text that results, and of each unpacked part of a file.
  std::size_t columns_max = 0;
  char decimal = '.';  ///< Numbers are written with it, to match those that are stored as text.
};

/// A table as comma-separated text in UTF-8.
struct converted_table {
  std::string text;
  std::string format;                ///< For people: "JSON Lines", "sheet 'Patients'".
  std::vector<std::string> names{};  ///< Of the columns; empty: a header may be part of `text`.
  bool has_fractions = false;        ///< A number was written with the decimal sign.
  std::vector<std::string> remarks{};
};

/// An error on a line of the file; line 0 stands for the whole file.
data_error error_on_line(std::uint64_t line, std::string expected, std::string found);

/// Makes room for `more` bytes, unless that exceeds `bytes_max` or the memory that is available.
std::optional<data_error> reserve_text(std::string& text, std::uint64_t more,
                                       std::uint64_t bytes_max);

/// Appends a field, in quotes where it needs them. Line ends become blanks.
void append_field(std::string& text, std::string_view field);

/// A number with the 15 digits that a spreadsheet shows.
std::string number_as_field(double value, char decimal);

/// Appends a line. Throws: std::runtime_error beyond the limits of a table.
void append_record(std::string& text, std::span<const std::string> fields);

/// The shortest text that reads back as the same number.
std::string exact_field(double value);

}  // namespace starling::optimizers
