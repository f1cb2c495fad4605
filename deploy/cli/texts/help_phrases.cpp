#include "deploy/cli/texts/help_phrases.hpp"

#include <sstream>

namespace starling::deploy {
namespace {

/// Returns " Requires `a`, `b`.", or nothing for an empty list.
std::string list_sentence(const std::string& opening, const std::vector<std::string>& items) {
  if (items.empty()) return "";
  std::string text = ' ' + opening;
  for (const auto& item : items) text += " `" + item + "`,";
  text.back() = '.';
  return text;
}

}  // namespace

std::string usage_line(const std::string& full_name, const command_description& command) {
  if (!command.commands.empty()) {
    const bool also_runs_alone = full_name.find(' ') != full_name.npos && command.flags.size() > 1;
    return full_name + (also_runs_alone ? " [OPTIONS | COMMAND ...]" : " COMMAND ...");
  }
  std::string text = full_name + " [OPTIONS]";
  for (const auto& argument : command.arguments) {
    const std::string name = argument.names.front() + (argument.repeats ? " ..." : "");
    text += argument.required ? ' ' + name : " [" + name + ']';
  }
  for (const auto& flag : command.flags) {
    if (flag.required) text += ' ' + flag.names.back() + ' ' + flag.value;
  }
  return text;
}

std::string full_description(const flag_description& flag) {
  std::string text = flag.sentence;
  if (!text.ends_with('.')) text += '.';
  if (!flag.words_are_examples) text += list_sentence("One of", flag.words);
  if (flag.names.front().starts_with('-')) {  // for an argument, the usage line shows both
    if (flag.required) text += " Required.";
    if (flag.repeats) text += " May be repeated.";
  }
  text += list_sentence("Requires", flag.needs);
  text += list_sentence("Cannot be used with", flag.excludes);
  if (!flag.environment.empty()) text += list_sentence("Environment variable:", {flag.environment});
  if (!flag.default_value.empty()) text += list_sentence("Default:", {flag.default_value});
  return text;
}

std::vector<std::string> closing_paragraphs(const command_description& command) {
  std::vector<std::string> paragraphs;
  std::istringstream lines(command.closing);
  for (std::string line; std::getline(lines, line);) paragraphs.push_back(line);
  return paragraphs;
}

std::string plain_text(const std::string& text) {
  std::string plain;
  std::istringstream parts(text);
  bool is_code = false;
  for (std::string part; std::getline(parts, part, '`'); is_code = !is_code) {
    const bool keeps_backticks = is_code && part.find(' ') != std::string::npos;
    plain += keeps_backticks ? '`' + part + '`' : part;
  }
  return plain;
}

}  // namespace starling::deploy
