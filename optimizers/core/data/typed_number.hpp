#pragma once

#include <optional>
#include <string>
#include <string_view>

// Numbers as people, programs and spreadsheets write them into a table.

#include "messages/types/reader_version.hpp"

namespace starling::optimizers {

/// A finite number and nothing else. `decimal` stands before its fraction: '.' or ','; the other of
/// the two, a blank or an apostrophe may part its thousands, and commas those of 1,23,456. Out of a
/// float's range is none.
std::optional<float> read_number(std::string_view text, char decimal);
/// The same without rounding to float32.
std::optional<double> read_float64(std::string_view text, char decimal);

/// A number and what it is counted in: 12 kg, 45%, $3, EUR 3; the unit is empty where none is.
struct measured {
  std::string_view number;
  std::string_view unit;
  bool minus = false;  ///< It stood before the unit, as in -$3 and ($3), and is none of `number`.
};
measured take_unit(std::string_view text);

/// The same for one that has a unit.
std::optional<float> read_number(const measured& text, char decimal);

/// Whether it says that nobody knows: nothing, NA, N/A, n.a., nan, null, none, unknown, ?, -, the
/// point of SAS, the \N of databases, or #N/A and the other errors of a spreadsheet; letters in
/// either case.
bool is_missing(std::string_view text);
/// The same by the rules of `reader`.
bool is_missing_for(reader_version reader, std::string_view text);

/// 1, true or yes; 0, false or no. Letters in either case, and 1.0 is 1.
std::optional<bool> read_boolean(std::string_view text);

/// For messages: 18.016 with 2 significant digits is "18", and 1000 is "1000".
std::string rounded_text(double x, int digits);

/// What a number shows of the sign before fractions.
enum class decimal_sign : unsigned char {
  none,    ///< It is no number, or has neither sign.
  point,   ///< 0.5, 1,234.5 or 1,234,567.
  comma,   ///< 0,5, 1.234,5 or 1.234.567.
  either,  ///< 1.234 or 1,234: a fraction or thousands.
};
decimal_sign decimal_in(std::string_view text);

}  // namespace starling::optimizers
