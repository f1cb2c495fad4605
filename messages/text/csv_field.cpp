#include "messages/text/csv_field.hpp"

#include <algorithm>
#include <charconv>

#include "messages/text/printable.hpp"

namespace starling::messages {

namespace {

bool looks_like_formula(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \n"), text.size()));
  if (text.starts_with('=') || text.starts_with('@')) return true;
  if (!text.starts_with('+') && !text.starts_with('-')) return false;
  text.remove_prefix(1);
  if (text.empty()) return false;
  if (text.find_first_of("0123456789.") != 0) return true;  // from_chars would accept "inf"
  double number = 0;
  return std::from_chars(text.begin(), text.end(), number).ptr != text.end();
}

}  // namespace

std::string csv_field(std::string_view text) {
  std::string field = printable_lines(text);
  if (looks_like_formula(field)) field.insert(0, 1, '\'');
  // Spreadsheets in many languages split at semicolons, which would start a new cell.
  const bool splits = field.find_first_of(",;\"\n") != std::string::npos;
  if (!splits && !field.empty() && field.front() != ' ' && field.back() != ' ') return field;
  std::string quoted = "\"";
  for (const char c : field) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

}  // namespace starling::messages
