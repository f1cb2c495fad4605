#include "optimizers/variables.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <set>
#include <utility>

#include "messages/text/printable.hpp"

namespace starling::objective {

variable real(std::string name, double low, double high) {
  return {std::move(name), variable_kind::real, low, high};
}
variable logarithmic(std::string name, double low, double high) {
  return {std::move(name), variable_kind::logarithmic, low, high};
}
variable integer(std::string name, std::int64_t low, std::int64_t high) {
  return {std::move(name), variable_kind::integer, static_cast<double>(low),
          static_cast<double>(high)};
}
variable categorical(std::string name, const std::vector<std::string>& values) {
  variable made{std::move(name), variable_kind::categorical};
  for (const auto& text : values) made.values.push_back({text});
  return made;
}
variable fixed(std::string name, double value) {
  return {std::move(name), variable_kind::fixed, 0, 0, {{optimizers::shortest_text(value), true}}};
}

}  // namespace starling::objective

namespace starling::optimizers {

using starling::objective::variable;
using starling::objective::variable_kind;

namespace {

constexpr double whole_number_max = 1e15;  ///< Below 2^53, so that every one is a double.

bool has_levels(const variable& one) {
  return one.kind == variable_kind::categorical || one.kind == variable_kind::fixed;
}

const starling::objective::level& level_at(const variable& one, double coordinate) {
  return one.values[one.kind == variable_kind::fixed ? 0 : static_cast<std::size_t>(coordinate)];
}

template <class Number>
bool read_all_of(std::string_view text, Number& into) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), into);
  return read.ec == std::errc() && read.ptr == text.data() + text.size();
}

std::string fault_of_levels(const variable& one) {
  if (one.values.empty() || (one.kind == variable_kind::fixed && one.values.size() > 1))
    return one.kind == variable_kind::fixed ? "it needs one value" : "it needs a list of values";
  std::set<std::string_view> seen;
  for (const auto& level : one.values) {
    if (messages::printable(level.text) != level.text)
      return "a value has a control character, or is not UTF-8";
    if (level.is_number && !is_json_number(level.text)) return "'" + level.text + "' is no number";
    const bool is_whole = level.is_number && level.text.find_first_of(".eE") == std::string::npos;
    if (std::int64_t whole = 0; is_whole && !read_all_of(level.text, whole))
      return level.text + " has more than 63 bits; put it in quotes, to keep its digits";
    if (!seen.insert(level.text).second) return "the value '" + level.text + "' comes twice";
  }
  return {};
}

}  // namespace

std::string shortest_text(double number) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr};
}

bool is_json_number(std::string_view text) {
  double number = 0;
  if (!read_all_of(text, number)) return false;
  if (text.starts_with('-')) text.remove_prefix(1);
  const auto is_digit_at = [text](std::size_t i) {
    return i < text.size() && text[i] >= '0' && text[i] <= '9';
  };
  const auto point = text.find('.');
  return is_digit_at(0) && !(text[0] == '0' && is_digit_at(1)) &&
         (point == text.npos || is_digit_at(point + 1));
}

std::string fault_of(const variable& one) {
  if (has_levels(one)) return fault_of_levels(one);
  const auto bounds = "it is from " + shortest_text(one.low) + " to " + shortest_text(one.high);
  if (!(one.low <= one.high) || !std::isfinite(one.high - one.low))
    return bounds + " (accepted: low at most high, and less than 1e308 apart)";
  if (one.kind == variable_kind::logarithmic && one.low <= 0)
    return bounds + " (accepted for a logarithmic variable: bounds above 0)";
  const auto is_whole = [](double x) {
    return x == std::floor(x) && std::abs(x) <= whole_number_max;
  };
  if (one.kind == variable_kind::integer && !(is_whole(one.low) && is_whole(one.high)))
    return bounds + " (accepted for an integer variable: whole numbers up to 1e15)";
  return {};
}

std::string fault_of_names(std::span<const variable> variables,
                           std::span<const std::string> constraints) {
  constexpr std::size_t name_bytes_max = 64;
  // The other columns of evaluations.csv.
  const std::set<std::string_view> taken{"evaluation", "point_number", "search_round",
                                         "status",     "value",        "run_seconds",
                                         "worker",     "check",        "error"};
  std::vector<std::string_view> names(constraints.begin(), constraints.end());
  for (const auto& one : variables) names.emplace_back(one.name);
  std::set<std::string_view> seen;
  for (const auto name : names) {
    const auto shown = "the name '" + messages::printable(name) + "' ";
    if (name.empty() || name.size() > name_bytes_max || messages::printable(name) != name ||
        name.find_first_of("{}") != name.npos)
      return shown + "cannot be used (accepted: 1 to 64 bytes of text, without braces)";
    if (taken.contains(name)) return shown + "is that of another column of evaluations.csv";
    if (!seen.insert(name).second) return shown + "comes twice";
  }
  return {};
}

double fixed_coordinate(const variable& one) {
  double number = 0;
  if (one.values.front().is_number) read_all_of(one.values.front().text, number);
  return number;
}

bool accepts(const variable& one, double coordinate) {
  if (one.kind == variable_kind::fixed) return coordinate == fixed_coordinate(one);
  const bool is_whole = coordinate == std::floor(coordinate);
  if (one.kind == variable_kind::categorical)
    return is_whole && coordinate >= 0 && coordinate < static_cast<double>(one.values.size());
  return coordinate >= one.low && coordinate <= one.high &&
         (is_whole || one.kind != variable_kind::integer);
}

bool accepts(std::span<const variable> variables, std::span<const double> point) {
  return std::ranges::equal(variables, point,
                            [](const variable& one, double x) { return accepts(one, x); });
}

variable_value value_of(const variable& one, double coordinate) {
  if (one.kind == variable_kind::integer) return static_cast<std::int64_t>(coordinate);
  if (!has_levels(one)) return coordinate;
  const auto& level = level_at(one, coordinate);
  if (std::int64_t whole = 0; level.is_number && read_all_of(level.text, whole)) return whole;
  if (double number = 0; level.is_number && read_all_of(level.text, number)) return number;
  return level.text;
}

std::string text_of(const variable& one, double coordinate) {
  if (has_levels(one)) return level_at(one, coordinate).text;
  return one.kind == variable_kind::integer ? std::to_string(static_cast<std::int64_t>(coordinate))
                                            : shortest_text(coordinate);
}

std::string range_text(const variable& one) {
  if (one.kind == variable_kind::fixed) return "fixed";
  if (one.kind == variable_kind::categorical) {
    std::string all;
    for (const auto& level : one.values) all += (all.empty() ? "" : ", ") + level.text;
    return all;
  }
  return text_of(one, one.low) + " to " + text_of(one, one.high) +
         (one.kind == variable_kind::integer       ? ", whole"
          : one.kind == variable_kind::logarithmic ? ", logarithmic"
                                                   : "");
}

}  // namespace starling::optimizers
