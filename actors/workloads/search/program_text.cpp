#include "actors/workloads/search/program_text.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <optional>

#include <nlohmann/json.hpp>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors {

namespace {

using printed_outputs = messages::result<optimizers::outputs, std::string>;

std::optional<std::string> replacement_of(std::string_view name, const optimizers::trial& at) {
  if (name == "point_number") return std::to_string(at.number);
  if (name == "worker") return std::to_string(at.worker);
  if (std::ranges::count(at.variables, name, &objective::variable::name) == 0) return std::nullopt;
  return at.text(name);
}

/// Also as Fortran prints it: +1.5D-03.
std::optional<double> printed_number(std::string word) {
  if (word.starts_with('+')) word.erase(0, 1);
  std::ranges::replace_if(
      word, [](char c) { return c == 'D' || c == 'd'; }, 'e');
  double number = 0;
  const auto read = std::from_chars(word.data(), word.data() + word.size(), number);
  if (read.ptr != word.data() + word.size() || word.empty()) return std::nullopt;
  if (read.ec != std::errc::result_out_of_range) return number;
  const bool is_tiny = word.find("e-") != word.npos || word.find("E-") != word.npos;
  return std::copysign(is_tiny ? 0 : HUGE_VAL, word.starts_with('-') ? -1 : 1);
}

std::optional<std::vector<double>> numbers_in_line(std::string_view line) {
  constexpr std::string_view separators = " \t,;";
  if (line.size() > 1 &&
      ((line.front() == '[' && line.back() == ']') || (line.front() == '(' && line.back() == ')')))
    line = line.substr(1, line.size() - 2);
  std::vector<double> numbers;
  for (auto at = line.find_first_not_of(separators); at != line.npos;) {
    const auto end = line.find_first_of(separators, at);
    const auto number = printed_number(std::string(line.substr(at, end - at)));
    if (!number) return std::nullopt;
    numbers.push_back(*number);
    at = line.find_first_not_of(separators, end);
  }
  return numbers;
}

std::optional<std::vector<double>> numbers_in_object(std::string_view line,
                                                     std::span<const std::string> names) {
  constexpr std::ptrdiff_t brackets_max = 200;  // deeper values would overflow the stack
  if (std::ranges::count(line, '[') + std::ranges::count(line, '{') > brackets_max)
    return std::nullopt;
  const auto object = nlohmann::json::parse(line, nullptr, false);
  std::vector<double> numbers;
  for (const auto& name : names) {
    const auto found = object.find(name);
    if (found == object.end() || !found->is_number()) return std::nullopt;
    numbers.push_back(found->get<double>());
  }
  return numbers;
}

}  // namespace

std::string point_json(const optimizers::trial& at) {
  std::string text = "{";
  for (std::size_t i = 0; i < at.variables.size(); ++i) {
    const auto& one = at.variables[i];
    const auto value = optimizers::value_of(one, at.point[i]);
    text += (i == 0 ? "" : ", ") + nlohmann::json(one.name).dump() + ": " +
            std::visit([](const auto& held) { return nlohmann::json(held).dump(); }, value);
  }
  return text + "}\n";
}

std::vector<std::string> command_for(std::span<const std::string> command,
                                     const optimizers::trial& at) {
  std::vector<std::string> words(command.begin(), command.end());
  for (auto& word : words) {
    for (auto open = word.find('{'); open != word.npos; open = word.find('{', open)) {
      const auto close = word.find('}', open);
      const bool is_of_shell = open > 0 && word[open - 1] == '$';
      const auto text = close == word.npos || is_of_shell
                            ? std::nullopt
                            : replacement_of(word.substr(open + 1, close - open - 1), at);
      if (text) word.replace(open, close + 1 - open, *text);
      open += text ? text->size() : 1;
    }
  }
  return words;
}

std::string unknown_placeholder(std::span<const std::string> command,
                                std::span<const objective::variable> variables) {
  for (const auto& word : command) {
    const auto open = word.rfind('{');
    if (open == word.npos || !word.ends_with('}') || (open > 0 && word[open - 1] != '=')) continue;
    const auto name = word.substr(open + 1, word.size() - open - 2);
    const auto is_of_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
    if (!name.empty() && std::ranges::all_of(name, is_of_name) && name != "point_number" &&
        name != "worker" && std::ranges::count(variables, name, &objective::variable::name) == 0)
      return word;
  }
  return {};
}

std::string_view last_line_of(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text = text.substr(0, text.find_last_not_of(blanks) + 1);
  text.remove_prefix(text.find_last_of("\r\n") + 1);
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(blanks)));
  return text;
}

printed_outputs outputs_in(std::string_view printed, std::span<const std::string> constraints) {
  constexpr std::size_t shown_max = 120;
  std::vector<std::string> names{"value"};
  names.insert(names.end(), constraints.begin(), constraints.end());
  const auto line = last_line_of(printed);
  const auto numbers =
      line.starts_with('{') ? numbers_in_object(line, names) : numbers_in_line(line);
  if (numbers && numbers->size() == names.size())
    return optimizers::outputs(numbers->front(), {numbers->begin() + 1, numbers->end()});
  const auto found = line.empty() ? "the program has printed nothing"
                                  : "the program's last line is '" +
                                        messages::printable(line.substr(0, shown_max)) + "'";
  return messages::failure{
      found + " (accepted: " +
      (constraints.empty() ? "one number" : std::to_string(names.size()) + " numbers") +
      " with a decimal point, or a JSON object, for " + messages::listed(names) + ')'};
}

}  // namespace starling::actors
