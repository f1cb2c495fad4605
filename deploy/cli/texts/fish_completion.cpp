#include "deploy/cli/texts/fish_completion.hpp"

namespace starling::deploy {
namespace {

/// Within single quotes fish knows \\ and \'.
std::string for_fish(std::string_view text) {
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') out += '\\';
    out += c;
  }
  return out + '\'';
}

std::string value_of(const flag_description& one) {
  if (one.value.empty()) return "";
  if (!one.words.empty()) {
    std::string words;
    for (const auto& word : one.words) words += (words.empty() ? "" : " ") + word;
    return " -x -a " + for_fish(words);
  }
  const auto kind = kind_of(one.value);
  if (kind == value_kind::file) return " -r -F";
  return kind == value_kind::folder ? " -x -a '(__fish_complete_directories)'" : " -x";
}

std::string line(const std::string& path, const std::string& rest, const std::string& sentence) {
  return "complete -c starling -n " + for_fish("__starling_at " + for_fish(path)) + rest +
         (sentence.empty() ? "" : " -d " + for_fish(sentence)) + '\n';
}

std::string fish_lines(const std::string& path, const command_description& command) {
  std::string text;
  for (const auto& below : command.commands) {
    text += line(path, " -a " + below.name, below.sentence);
  }
  for (const auto& flag : command.flags) {
    std::string names;
    for (const auto& name : flag.names) {
      const bool is_long = name.starts_with("--");
      names += (is_long ? " -l " : " -s ") + name.substr(is_long ? 2 : 1);
    }
    text += line(path, names + value_of(flag), flag.sentence);
  }
  for (const auto& argument : command.arguments) {
    for (const auto& word : argument.words) text += line(path, " -a " + for_fish(word), "");
    if (kind_of(argument.value) != value_kind::text) text += line(path, " -F", "");
  }
  return text;
}

}  // namespace

std::string fish_completion(const command_description& program) {
  std::string known;
  std::string text;
  for (const auto& [path, command] : all_commands(program)) {
    if (!path.empty()) known += ' ' + for_fish(path);
    text += fish_lines(path, *command);
  }
  return "# Completion of " + program.name + " for fish: install this as " + program.name +
         ".fish\n# in ~/.config/fish/completions, or source it.\n\n"
         "# Whether the words so far lead to this command.\n"
         "function __starling_at\n  set -l path ''\n  set -l known" +
         known +
         "\n  for word in (commandline -opc)[2..-1]\n"
         "    contains -- \"$path $word\" $known; and set path \"$path $word\"\n  end\n"
         "  test \"$path\" = \"$argv[1]\"\nend\n\ncomplete -c starling -f\n" +
         text;
}

}  // namespace starling::deploy
