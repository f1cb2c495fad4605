#include "optimizers/programs/statistics/options.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <functional>
#include <set>
#include <stdexcept>
#include <utility>

#include "messages/text/listed.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {
namespace {

constexpr std::size_t option_items_max = 10'000;

[[noreturn]] void reject_option(const std::string& name, const std::string& expected,
                                std::string_view found) {
  throw std::invalid_argument("--" + name + ": expected " + expected + ", found '" +
                              std::string(found.substr(0, 200)) + "'");
}

std::string without_outer_blanks(std::string_view text) {
  const auto first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos) return "";
  return std::string(text.substr(first, text.find_last_not_of(" \t") - first + 1));
}

std::vector<std::string> option_items(const std::string& option, std::string_view text,
                                      char separator) {
  std::vector<std::string> items(1);
  bool quoted = false;
  for (const char c : text) {
    if (c == '"') {
      quoted = !quoted;
    } else if (c == separator && !quoted) {
      items.emplace_back();
    } else {
      items.back() += c;
    }
  }
  for (auto& item : items) item = without_outer_blanks(item);
  if (quoted || items.size() > option_items_max || std::ranges::count(items, "") > 0) {
    reject_option(option, "a list of 1 to 10,000 items, none empty and with closed quotes", text);
  }
  return items;
}

std::vector<std::string> distinct_option_items(const std::string& option, std::string_view text) {
  auto items = option_items(option, text, ',');
  if (std::set(items.begin(), items.end()).size() != items.size()) {
    reject_option(option, "each name once", text);
  }
  return items;
}

/// NaN unless all of `text` is a finite number.
double finite_number_in(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool read = error == std::errc() && end == text.data() + text.size();
  return read && std::isfinite(number) ? number : std::nan("");
}

}  // namespace

bundled_options complete_options(const std::vector<option_description>& accepted,
                                 bundled_options given) {
  using use = option_description::use;
  std::erase_if(given, [](const auto& option) { return option.second.empty(); });
  std::vector<std::string> names;
  for (const auto& option : accepted) {
    names.push_back(option.name);
    const auto count = option_values(given, option.name).size();
    if (count > 1 && option.kind != use::repeated) {
      throw std::invalid_argument("--" + option.name + " is given more than once");
    }
    if (count == 0 && option.kind == use::required) {
      throw std::invalid_argument("--" + option.name + " is required. " + option.help);
    }
    if (count == 0 && !option.default_value.empty()) given[option.name] = {option.default_value};
  }
  for (const auto& option : given) {
    if (option.first != study_levels && std::ranges::count(names, option.first) == 0) {
      throw std::invalid_argument("--" + option.first + " is not an option of this program " +
                                  "(accepted: " + messages::listed(names) + ")");
    }
  }
  return given;
}

std::vector<std::string> option_values(const bundled_options& options, const std::string& name) {
  const auto found = options.find(name);
  return found == options.end() ? std::vector<std::string>() : found->second;
}

std::string option_text(const bundled_options& options, const std::string& name) {
  const auto values = option_values(options, name);
  return values.empty() ? "" : values.front();
}

std::string option_choice(const bundled_options& options, const std::string& name,
                          const std::vector<std::string>& choices) {
  auto text = option_text(options, name);
  if (std::ranges::count(choices, text) == 0) {
    reject_option(name, "one of " + messages::listed(choices), text);
  }
  return text;
}

bool option_flag(const bundled_options& options, const std::string& name) {
  return options.contains(name) && option_choice(options, name, {"true", "false"}) == "true";
}

std::size_t option_integer(const bundled_options& options, const std::string& name, std::size_t min,
                           std::size_t max) {
  const auto text = option_text(options, name);
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number < min || number > max) {
    reject_option(name, "an integer from " + std::to_string(min) + " to " + std::to_string(max),
                  text);
  }
  return number;
}

double option_real(const bundled_options& options, const std::string& name, double min,
                   double max) {
  const auto text = option_text(options, name);
  const double number = finite_number_in(text);
  if (std::isnan(number) || number < min || number > max) {
    reject_option(name, "a number from " + number_text(min) + " to " + number_text(max), text);
  }
  return number;
}

std::vector<std::string> option_names(const bundled_options& options, const std::string& name) {
  return distinct_option_items(name, option_text(options, name));
}

std::vector<double> parse_numbers(const std::string& option, std::string_view text) {
  std::vector<double> numbers;
  for (const auto& item : option_items(option, text, ',')) {
    numbers.push_back(finite_number_in(item));
    if (std::isnan(numbers.back())) reject_option(option, "a number", item);
  }
  return numbers;
}

std::vector<double> parse_grid(const std::string& option, std::string_view text) {
  const std::string expected = "at most 10,000 increasing numbers, as 1,2,5 or FIRST:LAST:STEP";
  std::vector<double> grid;
  if (text.find(':') == std::string_view::npos) {
    grid = parse_numbers(option, text);
  } else {
    const auto items = option_items(option, text, ':');
    if (items.size() != 3) reject_option(option, expected, text);
    const double first = finite_number_in(items[0]);
    const double step = finite_number_in(items[2]);
    const double steps = std::floor((finite_number_in(items[1]) - first) / step + 1e-9);
    const bool valid = step > 0 && steps >= 0 && steps < static_cast<double>(grid_points_max);
    if (!valid) reject_option(option, expected, text);
    for (int i = 0; i <= static_cast<int>(steps); ++i) {
      // Rounded to 15 digits, so that 0.1:0.5:0.1 has the 0.3 that a table has.
      std::string digits(32, ' ');
      const auto written = std::to_chars(digits.data(), digits.data() + digits.size(),
                                         first + step * i, std::chars_format::general, 15);
      grid.push_back(finite_number_in({digits.data(), written.ptr}));
    }
  }
  if (std::ranges::adjacent_find(grid, std::not_fn(std::less<>())) != grid.end()) {
    reject_option(option, expected, text);
  }
  return grid;
}

declared_levels option_levels(const bundled_options& options,
                              const std::vector<std::string>& used) {
  declared_levels levels;
  const cohort_texts cohort(options);
  for (const auto& [column, expression] : cohort.parsed.derived) {
    if (std::ranges::count(used, column) > 0 && !expression.texts().empty())
      levels[column] = expression.texts();
  }
  auto declared = option_by_column(options, "levels", used);
  declared.merge(option_by_column(options, study_levels, used));
  for (const auto& [column, text] : declared) {
    levels[column] = distinct_option_items("levels", text);
    if (levels[column].size() < 2) reject_option("levels", "at least two categories", text);
  }
  return levels;
}

std::map<std::string, std::vector<double>> option_breaks(const bundled_options& options,
                                                         const std::vector<std::string>& used) {
  std::map<std::string, std::vector<double>> breaks;
  for (const auto& [column, text] : option_by_column(options, "breaks", used)) {
    breaks[column] = parse_grid("breaks", text);
  }
  return breaks;
}

std::map<std::string, std::string> option_by_column(const bundled_options& options,
                                                    const std::string& name,
                                                    const std::vector<std::string>& used) {
  std::map<std::string, std::string> found;
  for (const auto& text : option_values(options, name)) {
    auto equals = text.find('=');
    for (auto at = equals; at != text.npos; at = text.find('=', at + 1)) {
      if (std::ranges::count(used, without_outer_blanks(text.substr(0, at))) > 0) equals = at;
    }
    if (equals == std::string::npos) reject_option(name, "COLUMN=a,b", text);
    const auto column = without_outer_blanks(text.substr(0, equals));
    if (std::ranges::count(used, column) == 0) {
      if (name == study_levels) continue;
      reject_option(name, "one of the columns " + messages::listed(used), column);
    }
    if (!found.emplace(column, text.substr(equals + 1)).second) {
      reject_option(name, "each column once", column);
    }
  }
  return found;
}

}  // namespace starling::programs
