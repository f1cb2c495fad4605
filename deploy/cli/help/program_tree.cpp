#include "deploy/cli/help/program_tree.hpp"

#include <algorithm>
#include <set>

#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/help/command_groups.hpp"
#include "deploy/cli/texts/help_text.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {
namespace {

/// Copies the values that `one_word_of` or `offered` lists for this option.
void read_offered_words(CLI::Option& option, flag_description& into) {
  for (int i = 0; into.words.empty(); ++i) {
    try {
      const auto& validator = *option.get_validator(i);
      into.words = offered_words(validator);
      into.words_are_examples = !rejects_other_words(validator);
    } catch (const CLI::OptionNotFound&) {  // CLI11 has no other way to count validators
      return;
    }
  }
}

/// Sorts by name, because CLI11 orders these sets by address.
std::vector<std::string> option_names(const std::set<CLI::Option*>& options) {
  std::vector<std::string> names;
  for (const auto* option : options) names.push_back(option->get_name());
  std::ranges::sort(names);
  return names;
}

/// CLI11 encloses the default of a repeatable option in brackets.
std::string default_of(const CLI::Option& option) {
  std::string text = option.get_default_str();
  if (text.starts_with('[') && text.ends_with(']')) return text.substr(1, text.size() - 2);
  return text;
}

flag_description description_of(CLI::Option& option) {
  flag_description one;
  for (const auto& name : option.get_snames()) one.names.push_back('-' + name);
  for (const auto& name : option.get_lnames()) one.names.push_back("--" + name);
  const bool is_argument = one.names.empty();
  if (is_argument) one.names.push_back(option.get_name(true));
  if (is_argument) {
    one.value = one.names.front();
  } else if (option.get_items_expected_max() > 0) {
    one.value = option.get_type_name();
  }
  one.sentence = option.get_description();
  read_offered_words(option, one);
  one.required = option.get_required();
  one.repeats = option.get_items_expected_max() > 1;
  if (!one.value.empty()) one.default_value = default_of(option);
  one.environment = option.get_envname();
  one.needs = option_names(option.get_needs());
  one.excludes = option_names(option.get_excludes());
  return one;
}

}  // namespace

void accept_home_folder(CLI::App& command) {
  for (CLI::Option* option : command.get_options([](CLI::Option*) { return true; })) {
    if (kind_of(description_of(*option).value) == value_kind::text) continue;
    option->transform(CLI::Validator([](std::string& name) { return expand_home(name); }, ""));
  }
  for (CLI::App* below : command.get_subcommands([](CLI::App*) { return true; })) {
    accept_home_folder(*below);
  }
}

command_description tree_of(CLI::App& command) {
  command_description tree;
  tree.name = command.get_name();
  tree.sentence = command.get_description();
  tree.closing = command.get_footer();
  for (CLI::Option* option : command.get_options([](CLI::Option*) { return true; })) {
    auto one = description_of(*option);
    (option->nonpositional() ? tree.flags : tree.arguments).push_back(std::move(one));
  }
  for (CLI::App* below : command.get_subcommands([](CLI::App*) { return true; })) {
    tree.commands.push_back(tree_of(*below));
  }
  if (command.get_parent() == nullptr) assign_groups(tree.commands);
  return tree;
}

void use_help_text(CLI::App& command) {
  command.formatter_fn([&command](const CLI::App*, const std::string& name, CLI::AppFormatMode) {
    return help_text(name, tree_of(command));
  });
  for (CLI::App* below : command.get_subcommands([](CLI::App*) { return true; })) {
    use_help_text(*below);
  }
}

}  // namespace starling::deploy
