#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/help/complaint.hpp"
#include "deploy/cli/help/program_tree.hpp"
#include "deploy/cli/texts/help_text.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/reference.hpp"
#include "deploy/config/suggestions/nearest.hpp"

namespace starling::deploy {

namespace {

CLI::App* command_of(CLI::App& above, const std::string& name) {
  const auto found = above.get_subcommands([&](CLI::App* one) { return one->get_name() == name; });
  return found.empty() ? nullptr : found.front();
}

/// The command that the words name, or a key of the swarm file.
int help(CLI::App& program, const std::vector<std::string>& words) {
  if (words.size() == 1 && command_of(program, words.front()) == nullptr) {
    if (const auto text = explained_key(words.front()); !text.empty()) return print_text(text);
    if (const auto why = why_keys_missing(words.front()); !why.empty()) return refuse(why);
    const bool means_command = command_of(program, synonym_of(words.front())) != nullptr;
    const bool has_section = words.front().find('.') != std::string::npos;
    const auto meant = has_section ? nearest_key(words.front()) : key_called(words.front());
    if (!means_command && !meant.empty())
      return refuse("no subcommand or key " + words.front() + "; did you mean " + meant + '?');
  }
  CLI::App* command = &program;
  std::string above;
  for (const auto& word : words) {
    CLI::App* next = command_of(*command, word);
    if (next == nullptr) {
      std::cerr << "starling: " << no_such_command(*command, word) << '\n';
      return exit_usage;
    }
    above += command->get_name() + ' ';
    command = next;
  }
  return print_text(help_text(above + command->get_name(), tree_of(*command)));
}

}  // namespace

void add_help(CLI::App& program, int& status) {
  std::vector<std::string> known;
  for (const auto* one : program.get_subcommands([](const CLI::App*) { return true; })) {
    known.push_back(one->get_name());
  }
  auto* command = program.add_subcommand("help", "Show the help for a command or a swarm file key");
  auto words = std::make_shared<std::vector<std::string>>();
  command
      ->add_option("COMMAND", *words,
                   "A command such as `bench train`, or a key such as `rounds.quorum`")
      ->type_name("")
      ->check(offered(known));
  command->callback([words, &program, &status] { status = help(program, *words); });
}

}  // namespace starling::deploy
