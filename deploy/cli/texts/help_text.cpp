#include "deploy/cli/texts/help_text.hpp"

#include <cstddef>
#include <vector>

#include "deploy/cli/texts/help_phrases.hpp"

namespace starling::deploy {
namespace {

constexpr std::size_t help_columns = 80;
constexpr std::size_t option_text_column = 26;
constexpr std::size_t command_text_column = 16;

/// Splits `text` at spaces outside backticks, so that a command can be copied from one line.
std::vector<std::string> unbreakable_parts(const std::string& text) {
  std::vector<std::string> parts(1);
  bool is_code = false;
  for (const char c : text) {
    if (c == '`') is_code = !is_code;
    if (c == ' ' && !is_code) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

/// Appends `text` to `line`, breaking between words; every line of text starts at `indent`.
std::string wrapped_help(std::string line, const std::string& text, std::size_t indent) {
  std::string finished;
  line.resize(indent, ' ');
  for (const auto& word : unbreakable_parts(plain_text(text))) {
    if (line.size() > indent && line.size() + 1 + word.size() > help_columns) {
      finished += line + '\n';
      line.assign(indent, ' ');
    }
    if (line.size() > indent) line += ' ';
    line += word;
  }
  return finished + line + '\n';
}

/// A term that does not fit before `column` gets a line of its own.
std::string help_entry(const std::string& term, const std::string& text, std::size_t column) {
  const std::string indented = "  " + term;
  if (indented.size() + 2 <= column) return wrapped_help(indented, text, column);
  return indented + '\n' + wrapped_help("", text, column);
}

std::string option_term(const flag_description& flag) {
  std::string term;
  for (const auto& name : flag.names) term += (term.empty() ? "" : ",") + name;
  return flag.value.empty() ? term : term + ' ' + flag.value;
}

std::string grouped_commands(const command_description& command) {
  std::string text;
  std::string heading;
  for (const auto& below : command.commands) {
    const std::string group = below.group.empty() ? "Subcommands" : below.group;
    if (group != heading) text += '\n' + group + ":\n";
    heading = group;
    text += help_entry(below.name, below.sentence, command_text_column);
  }
  return text;
}

}  // namespace

std::string help_text(const std::string& full_name, const command_description& command) {
  std::string text = wrapped_help("", command.sentence, 0);
  text += "\nUsage: " + usage_line(full_name, command) + '\n' + grouped_commands(command);
  if (!command.arguments.empty()) text += "\nArguments:\n";
  for (const auto& argument : command.arguments) {
    text += help_entry(argument.names.front(), full_description(argument), option_text_column);
  }
  text += "\nOptions:\n";
  for (const auto& flag : command.flags) {
    text += help_entry(option_term(flag), full_description(flag), option_text_column);
  }
  for (const auto& paragraph : closing_paragraphs(command)) {
    text += '\n' + wrapped_help("", paragraph, 0);
  }
  return text;
}

}  // namespace starling::deploy
