#include "actors/jobs/format/integer_list.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/text_encoding.hpp"

namespace starling::actors {

namespace {

std::optional<std::int32_t> to_integer_item(std::string_view word) {
  if (word.starts_with('+') && !word.starts_with("+-")) word.remove_prefix(1);
  std::int32_t integer = 0;
  const auto plain = std::from_chars(word.begin(), word.end(), integer);
  if (plain.ec == std::errc() && plain.ptr == word.end()) return integer;
  double real = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), real);
  const bool fits = real >= std::numeric_limits<std::int32_t>::min() &&
                    real <= std::numeric_limits<std::int32_t>::max() && real == std::floor(real);
  if (error != std::errc() || end != word.end() || !fits) return std::nullopt;
  return static_cast<std::int32_t>(real);
}

/// Whether it may be one number with thousands separators ("1,201", "1 201", "1.000") or with a
/// decimal comma ("2,0").
bool may_be_one_number(std::string_view text) {
  constexpr const char* digits = "0123456789";
  text.remove_prefix(std::min(text.find_first_not_of(" \"+-"), text.size()));
  text = text.substr(0, text.find_last_not_of(" \"") + 1);
  const auto lead = text.find_first_not_of(digits);
  if (lead == 0 || lead == std::string_view::npos) return false;
  text.remove_prefix(lead);
  const char mark = text.front();
  if (mark == ',' && text.size() > 1 && text.find_first_not_of('0', 1) == text.npos) return true;
  if (lead > 3 || (mark != ',' && mark != ' ' && mark != '.')) return false;
  const auto starts_with_group = [&] {
    return text.size() >= 4 && text.front() == mark &&
           text.substr(1, 3).find_first_not_of(digits) == text.npos;
  };
  if (!starts_with_group()) return false;
  while (starts_with_group()) text.remove_prefix(4);
  return text.empty() || (text.front() == '.' && text.find_first_not_of('0', 1) == text.npos);
}

/// The first line or field that `may_be_one_number`; empty where there is none.
std::string_view first_ambiguous_number(std::string_view text) {
  for (const char* ends : {"\r\n\t;", " \r\n\t;"}) {
    for (std::size_t at = 0; at < text.size();) {
      auto field = text.substr(at, text.find_first_of(ends, at) - at);
      at += field.size() + 1;
      if (field.ends_with(',')) field.remove_suffix(1);
      if (may_be_one_number(field)) return field;
    }
  }
  return {};
}

}  // namespace

messages::result<integer_list, integer_list_error> read_integer_list(std::string bytes) {
  constexpr const char* between = " \t\r\n,;[]\"";
  const auto decoded = optimizers::decode_text(std::move(bytes), "");
  if (!decoded) {
    const auto& fault = decoded.error();
    return messages::failure{integer_list_error{
        fault.line, "expected " + fault.expected + ", found " + messages::printable(fault.found)}};
  }
  const std::string_view text = decoded->text;
  integer_list list;
  for (std::size_t at = 0; (at = text.find_first_not_of(between, at)) != text.npos;) {
    const auto word = text.substr(at, text.find_first_of(between, at) - at);
    const auto item = to_integer_item(word);
    if (!item) {
      const auto line = 1 + static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n'));
      return messages::failure{integer_list_error{
          line, "'" + messages::printable(word.substr(0, 40)) + "' is not a 32-bit integer"}};
    }
    list.items.push_back(*item);
    at += word.size();
  }
  if (list.items.empty()) list.remark = "read no numbers";
  if (const auto ambiguous = first_ambiguous_number(text); !ambiguous.empty()) {
    list.remark = "read " + std::to_string(list.items.size()) + " numbers; in '" +
                  messages::printable(ambiguous.substr(0, 40)) +
                  "' commas and spaces separate numbers and a point is the decimal point: write "
                  "thousands without a separator";
  }
  return list;
}

}  // namespace starling::actors
