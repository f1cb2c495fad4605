#include "optimizers/core/data/typed_number.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>
#include <system_error>

#include "optimizers/core/data/text_encoding.hpp"

namespace starling::optimizers {
namespace {

constexpr std::size_t number_bytes_max = 400;

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// Most numbers are short: whole digits over a power of ten, both exact in a double, whose quotient
/// is then rounded as from_chars does (Clinger 1990).
[[gnu::always_inline]] inline std::optional<double> read_short(std::string_view text) {
  constexpr std::size_t digits_max = 15;
  static constexpr std::array powers = {1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                        1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15};
  const bool minus = text.starts_with('-');
  if (minus) text.remove_prefix(1);
  if (text.empty() || text.size() > digits_max) return std::nullopt;
  std::int64_t digits = 0;
  std::size_t point = text.size();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (is_digit(text[i])) {
      digits = digits * 10 + (text[i] - '0');
    } else if (text[i] == '.' && point == text.size() && text.size() > 1) {
      point = i;
    } else {
      return std::nullopt;
    }
  }
  const std::size_t behind = point == text.size() ? 0 : text.size() - point - 1;
  const double value = static_cast<double>(digits) / powers[behind];
  return minus ? -value : value;
}

std::optional<double> read_plain(std::string_view text) {
  if (const auto number = read_short(text)) return number;
  double value = 0;
  const auto [rest, code] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (code != std::errc{} || rest != text.data() + text.size()) return std::nullopt;
  return std::isfinite(value) ? std::optional(value) : std::nullopt;
}

/// The usual case, without an allocation.
std::optional<double> read_comma(std::string_view text) {
  std::array<char, 32> with_point{};
  if (text.size() > with_point.size() || text.find('.') != std::string_view::npos) return {};
  std::ranges::replace_copy(text, with_point.begin(), ',', '.');
  return read_plain({with_point.data(), text.size()});
}

/// Takes the sign off; whether it is a minus, also a typographic one, one behind the number, or the
/// brackets of accountants.
bool take_sign(std::string_view& text) {
  if (text.size() > 2 && text.starts_with('(') && text.ends_with(')')) {
    text = text.substr(1, text.size() - 2);
    return true;
  }
  for (const std::string_view minus : {"-", "\u2212", "\u2013"}) {
    const bool behind = text.size() > minus.size() && text.ends_with(minus) && is_digit(text[0]);
    if (!behind && !text.starts_with(minus)) continue;
    text = behind ? text.substr(0, text.size() - minus.size()) : text.substr(minus.size());
    return true;
  }
  if (text.starts_with('+')) text.remove_prefix(1);
  return false;
}

/// The sign between thousands that `text` begins with: a blank of any width counts as one.
std::string_view group_sign(std::string_view text, char decimal) {
  for (const std::string_view sign : {".", ",", "'", " ", "\u00A0", "\u202F", "\u2009", "\u2019"}) {
    if (text.starts_with(sign) && sign[0] != decimal) return sign;
  }
  return {};
}

/// The whole part without the signs between its thousands; empty where they stand wrong. Nobody
/// writes thousands that begin with 0.
std::string without_groups(std::string_view whole, char decimal) {
  std::string digits;
  std::string_view sign;
  std::size_t since = 0;    // digits since the last sign
  std::size_t between = 3;  // between two signs: in India 2
  while (!whole.empty()) {
    if (is_digit(whole[0])) {
      digits += whole[0];
      ++since;
      whole.remove_prefix(1);
      continue;
    }
    const auto found = group_sign(whole, decimal);
    const bool first = sign.empty();
    if (!first && digits.size() <= 4 && since == 2 && found == ",") between = 2;
    const bool fits =
        first ? since >= 1 && since <= 3 && digits[0] != '0' : since == between && found == sign;
    if (found.empty() || !fits) return {};
    sign = found;
    since = 0;
    whole.remove_prefix(found.size());
  }
  return sign.empty() || since == 3 ? digits : std::string();
}

[[gnu::noinline]] std::optional<double> read_any(std::string_view text, char decimal) {
  if (const auto plain = decimal == '.' ? read_plain(text) : read_comma(text)) return plain;
  if (text.empty() || text.size() > number_bytes_max) return std::nullopt;
  std::string normal = take_sign(text) ? "-" : "";
  if (text.empty() || !(is_digit(text[0]) || text[0] == decimal)) return std::nullopt;
  const auto end = std::ranges::find_if(
      text, [decimal](char c) { return c == decimal || c == 'e' || c == 'E'; });
  const std::string_view whole(text.begin(), end);
  const std::string_view rest(end, text.end());
  const std::string digits = without_groups(whole, decimal);
  if (digits.size() < whole.size() && digits.empty()) return std::nullopt;
  normal += digits;
  normal += rest;
  if (!rest.empty() && rest[0] == decimal) normal[normal.size() - rest.size()] = '.';
  if (!rest.empty() && normal.find_first_not_of("0123456789.eE+-") != std::string::npos) return {};
  return read_plain(normal);
}

}  // namespace

std::optional<double> read_float64(std::string_view text, char decimal) {
  if (decimal == '.') {
    if (const auto number = read_short(text)) return *number;
  }
  return read_any(text, decimal);
}

std::optional<float> read_number(std::string_view text, char decimal) {
  const auto number = read_float64(text, decimal);
  if (!number) return std::nullopt;
  const auto narrow = static_cast<float>(*number);
  return std::isfinite(narrow) ? std::optional(narrow) : std::nullopt;
}

std::optional<float> read_number(const measured& text, char decimal) {
  const auto number = read_number(text.number, decimal);
  return number && text.minus ? -*number : number;
}

measured take_unit(std::string_view text) {
  constexpr std::array<std::string_view, 15> money = {
      "$",   "\u20AC", "\u00A3", "\u00A5", "\u20B9", "\u20BA", "\u20BD", "US$",
      "EUR", "USD",    "GBP",    "CHF",    "JPY",    "CNY",    "INR"};
  auto amount = text;
  const bool minus = take_sign(amount);
  for (const std::string_view sign : money) {
    if (!amount.starts_with(sign)) continue;
    const auto number =
        amount.substr(std::min(amount.find_first_not_of(' ', sign.size()), amount.size()));
    return {number, sign, minus};
  }
  const auto last = amount.find_last_of("0123456789");
  if (last == std::string_view::npos || !is_digit(amount[0])) return {text, {}};
  auto unit = amount.substr(last + 1);
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  constexpr std::size_t length_max = 8;
  const bool sound = unit.size() <= length_max && unit.find_first_of(" .,+-()/:;|") == unit.npos;
  if (!sound || unit.empty()) return {text, {}};
  return {amount.substr(0, last + 1), unit, minus};
}

bool is_missing(std::string_view text) {
  constexpr std::array words = {"",        "na",     "n/a",    "nan",     "null",  "none",
                                "?",       "-",      "--",     "#n/a",    "#na",   "nil",
                                "n.a.",    "k.a.",   "n.d.",   ".",       "\\n",   "unknown",
                                "missing", "\u2013", "\u2014", "#div/0!", "#num!", "#ref!",
                                "#value!", "#name?", "#null!", "-nan",    "nat",   "<na>"};
  constexpr std::size_t longest = 7;
  if (text.size() > longest) return false;
  std::string low(text);
  std::ranges::transform(low, low.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return std::ranges::find(words, low) != words.end();
}

std::optional<bool> read_boolean(std::string_view text) {
  const auto is = [text](std::string_view word) {
    return std::ranges::equal(text, word, {}, [](char c) {
      return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    });
  };
  if (is("1") || is("1.0") || is("true") || is("yes")) return true;
  if (is("0") || is("0.0") || is("false") || is("no")) return false;
  return std::nullopt;
}

std::string rounded_text(double x, int digits) {
  std::array<char, 32> buffer{};
  char* const begin = buffer.data();
  char* const end = begin + buffer.size();
  double rounded = x;
  std::from_chars(begin, std::to_chars(begin, end, x, std::chars_format::general, digits).ptr,
                  rounded);
  constexpr int plain_digits = 9;
  return {begin, std::to_chars(begin, end, rounded, std::chars_format::general, plain_digits).ptr};
}

decimal_sign decimal_in(std::string_view text) {
  if (text.find_first_of(".,") == std::string_view::npos) return decimal_sign::none;
  const auto number = take_unit(text).number;
  const bool as_point = read_number(number, '.').has_value();
  const bool as_comma = read_number(number, ',').has_value();
  if (as_point && as_comma) return decimal_sign::either;
  if (as_point) return decimal_sign::point;
  return as_comma ? decimal_sign::comma : decimal_sign::none;
}

bool is_missing_for(reader_version reader, std::string_view text) {
  if (!is_missing(text)) return false;
  if (reader != reader_version::v1) return true;
  const auto word = in_small_letters(text);
  return word != "-nan" && word != "nat" && word != "<na>";
}

}  // namespace starling::optimizers
