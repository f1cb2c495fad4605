#include "deploy/cli/help/complaint.hpp"

#include <algorithm>
#include <vector>

#include "deploy/config/key.hpp"
#include "deploy/config/suggestions/nearest.hpp"

namespace starling::deploy {
namespace {

constexpr auto first_steps = R"(To get started:
  starling config quickstart -o my.yaml   writes a swarm file
  starling run my.yaml --report out       runs it and writes out/report.html
  starling help run                       shows the help for a command
)";

/// The subcommand that the words lead to; the program itself where they lead to none.
const CLI::App& innermost(const CLI::App& program) {
  const auto chosen = program.get_subcommands();
  return chosen.empty() ? program : innermost(*chosen.front());
}

/// "starling bench train".
std::string full_name(const CLI::App& command) {
  const CLI::App* above = command.get_parent();
  return (above == nullptr ? "" : full_name(*above) + ' ') + command.get_name();
}

std::vector<std::string> names_below(const CLI::App& command) {
  std::vector<std::string> names;
  for (const auto* one : command.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(one->get_name());
  }
  if (command.get_parent() == nullptr) std::ranges::sort(names);  // not in the order of modules
  return names;
}

std::string accepted(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += (text.empty() ? " (accepted: " : ", ") + name;
  return text.empty() ? text : text + ')';
}

/// A long list would hide the suggestion.
std::string suggestion_or_list(const std::string& word, const std::vector<std::string>& names) {
  constexpr std::size_t listed_max = 12;
  const auto suggestion = did_you_mean(word, names);
  return suggestion + (suggestion.empty() || names.size() <= listed_max ? accepted(names) : "");
}

/// A flag that is none, or a word where no more are taken.
std::string unexpected(const CLI::App& command, const std::string& word) {
  const bool sets_keys = command.get_option_no_throw("--set") != nullptr;
  if (!word.starts_with('-') || word == "-") {
    if (sets_keys && word.find('=') != word.npos)
      return "'" + word + "' is not an argument; did you mean --set " + word + '?';
    return "'" + word + "' is one word too many: quote what has blanks in it";
  }
  std::vector<std::string> names;
  for (const auto* option : command.get_options()) {
    for (const auto& name : option->get_lnames()) names.push_back("--" + name);
    for (const auto& name : option->get_snames()) names.push_back('-' + name);
  }
  const std::string flag = word.substr(0, word.find('='));
  const auto name = flag.substr(std::min(flag.size(), flag.find_first_not_of('-')));
  const bool reads_swarm = sets_keys && command.get_option_no_throw("--seed") != nullptr;
  if (const auto meant = reads_swarm ? key_called(name) : ""; !meant.empty())
    return "no flag " + flag + "; did you mean --set " + meant + "=VALUE?";
  return "no flag " + flag + suggestion_or_list(flag, names);
}

/// "FILE is required", with what it is.
std::string missing(const CLI::App& command, const std::string& why) {
  for (const auto* option : command.get_options()) {
    const std::string name = option->get_name(!option->nonpositional());
    if (option->get_required() && why == name + " is required") {
      return why + ": " + option->get_description();
    }
  }
  return why;
}

std::string why_wrong(const CLI::App& command, const CLI::ParseError& error) {
  const auto words = command.remaining();
  if (!names_below(command).empty() &&
      (command.get_require_subcommand_min() > 0 || !words.empty())) {
    if (words.empty()) return "a subcommand is missing" + accepted(names_below(command));
    return words.front().starts_with('-') ? unexpected(command, words.front())
                                          : no_such_command(command, words.front());
  }
  // A mistyped flag comes first: what followed it may have been taken for something else.
  for (const auto& word : words) {
    if (word.starts_with('-') && word != "-" && word != "--") return unexpected(command, word);
  }
  if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr && !words.empty()) {
    return unexpected(command, words.front());
  }
  return missing(command, error.what());
}

}  // namespace

std::string no_such_command(const CLI::App& above, const std::string& word) {
  const auto names = names_below(above);
  return "no subcommand " + word + suggestion_or_list(word, names);
}

std::string complaint_about(const CLI::App& program, const CLI::ParseError& error) {
  const auto& command = innermost(program);
  const bool nothing_typed = &command == &program && command.remaining().empty();
  const auto has = [&](const char* flag) {
    const auto* option = command.get_option_no_throw(flag);
    return option != nullptr && option->count() > 0;
  };
  const bool may_be_for_script = (has("--script") || has("--module")) && !has("--arguments");
  return "starling: " + why_wrong(command, error) + '\n' +
         (may_be_for_script ? "hint: the script's own arguments follow --\n" : "") +
         (nothing_typed ? first_steps : "Try: " + full_name(command) + " --help\n");
}

}  // namespace starling::deploy
