#include "optimizers/datasets/sources/written_values.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <string>

namespace starling::optimizers {

namespace {

/// Whether the text begins with this form, in which 0 stands for any digit.
bool begins_with_form(std::string_view text, std::string_view form) {
  const auto shape = [](char c) { return c >= '0' && c <= '9' ? '0' : c; };
  return std::ranges::equal(text.substr(0, form.size()), form, {}, shape);
}

unsigned digits_at(std::string_view text, std::size_t at, std::size_t count) {
  unsigned number = 0;
  std::from_chars(text.data() + at, text.data() + at + count, number);
  return number;
}

}  // namespace

std::optional<double> written_number(std::string_view text) {
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, number);
  return read.ec == std::errc() && read.ptr == end ? std::optional(number) : std::nullopt;
}

std::optional<double> written_days(std::string_view text) {
  namespace chrono = std::chrono;
  constexpr std::string_view day_form = "0000-00-00", time_form = " 00:00:00";
  if (!begins_with_form(text, day_form) || text[0] == '0') return std::nullopt;
  const auto date = chrono::year(static_cast<int>(digits_at(text, 0, 4))) /
                    chrono::month(digits_at(text, 5, 2)) / chrono::day(digits_at(text, 8, 2));
  if (!date.ok()) return std::nullopt;
  const auto days = static_cast<double>(chrono::sys_days(date).time_since_epoch().count());
  const auto time = text.substr(day_form.size());
  if (time.empty()) return days;
  if (!begins_with_form(time, time_form) ||
      time.find_first_not_of("0123456789:.+-", 1) != time.npos)
    return std::nullopt;
  const auto seconds = written_number(time.substr(7, time.find_first_of("+-") - 7));
  if (!seconds) return std::nullopt;
  return days + (3600 * digits_at(time, 1, 2) + 60 * digits_at(time, 4, 2) + *seconds) / 86'400;
}

void add_written(std::string_view text, typed_column& to) {
  constexpr double exact_max = 0x1p53;
  if (to.what == typed_column::kind::text) return to.add_text(text);
  if (text.empty()) return to.add(NAN);
  const auto value =
      to.what == typed_column::kind::date ? written_days(text) : written_number(text);
  const bool loses_digits =
      value && std::abs(*value) >= exact_max && text.find_first_not_of("-0123456789") == text.npos;
  if (!value || loses_digits) return to.add_text(text);
  to.add(*value);
}

}  // namespace starling::optimizers
