#include "deploy/cli/texts/zsh_completion.hpp"

#include <algorithm>

namespace starling::deploy {
namespace {

/// `_arguments` reads these as the end of a part.
std::string for_zsh(std::string_view text, std::string_view special) {
  std::string out;
  for (const char c : text) {
    if (special.find(c) != special.npos) out += '\\';
    out += c;
  }
  return out;
}

std::string function_of(std::string_view path) {
  std::string name = "_starling";
  for (const char c : path) name += c == ' ' || c == '-' ? '_' : c;
  return name;
}

/// ":FILE:_files".
std::string action(const flag_description& one) {
  const std::string what = ':' + for_zsh(one.value, ":\\") + ':';
  if (!one.words.empty()) {
    std::string words;
    for (const auto& word : one.words) words += ' ' + word;
    const bool goes_on =
        std::ranges::any_of(one.words, [](const auto& word) { return word.ends_with('='); });
    // A word that ends with = wants its value at once, without a blank between.
    return what + (goes_on ? "{compadd -S \"\" --" + words + '}' : '(' + words.substr(1) + ')');
  }
  const auto kind = kind_of(one.value);
  return what + (kind == value_kind::file     ? "_files"
                 : kind == value_kind::folder ? "_files -/"
                                              : " ");
}

/// A flag with each of its names: `_arguments` takes them one by one.
std::string specifications(const flag_description& flag) {
  std::string all_names;
  for (const auto& name : flag.names) all_names += (all_names.empty() ? "" : " ") + name;
  std::string lines;
  for (const auto& name : flag.names) {
    std::string one = flag.repeats ? "*" : '(' + all_names + ')';
    one += name;
    if (!flag.value.empty()) one += name.starts_with("--") ? "=" : "+";
    one += '[' + for_zsh(flag.sentence, "[]\\") + ']';
    if (!flag.value.empty()) one += action(flag);
    lines += " \\\n    " + single_quoted(one);
  }
  return lines;
}

std::string function(const std::string& path, const command_description& command) {
  std::string text = function_of(path) + "() {\n";
  const bool leads_on = !command.commands.empty();
  if (leads_on) text += "  local curcontext=$curcontext state line\n";
  text += leads_on ? "  _arguments -C" : "  _arguments";
  for (const auto& flag : command.flags) text += specifications(flag);
  if (!leads_on) {
    for (const auto& argument : command.arguments) {
      text += " \\\n    " + single_quoted((argument.repeats ? "*" : "") + action(argument));
    }
    return text + "\n}\n\n";
  }
  text += " \\\n    '1:command:->command' '*::argument:->rest'\n  case $state in\n    command)\n";
  text += "      local -a commands=(";
  for (const auto& below : command.commands) {
    text += "\n        " + single_quoted(below.name + ':' + for_zsh(below.sentence, "\\"));
  }
  text += ")\n      _describe command commands ;;\n    rest)\n      case $line[1] in\n";
  for (const auto& below : command.commands) {
    text += "        " + below.name + ") " + function_of(path + ' ' + below.name) + " ;;\n";
  }
  return text + "      esac ;;\n  esac\n}\n\n";
}

}  // namespace

std::string zsh_completion(const command_description& program) {
  std::string text = "#compdef " + program.name + "\n# Completion of " + program.name +
                     " for zsh: install this as _" + program.name +
                     " in a folder of $fpath, or source it.\n\n";
  for (const auto& [path, command] : all_commands(program)) text += function(path, *command);
  return text +
         "if [[ $funcstack[1] == _starling ]]; then\n  _starling \"$@\"\n"
         "else\n  compdef _starling " +
         program.name + "\nfi\n";
}

}  // namespace starling::deploy
