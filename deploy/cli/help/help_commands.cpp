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
#include "deploy/cli/texts/bash_completion.hpp"
#include "deploy/cli/texts/command_reference.hpp"
#include "deploy/cli/texts/fish_completion.hpp"
#include "deploy/cli/texts/help_text.hpp"
#include "deploy/cli/texts/manual.hpp"
#include "deploy/cli/texts/zsh_completion.hpp"
#include "deploy/config/reference.hpp"

namespace starling::deploy {

namespace {

/// Prints to stdout; the exit status for whether that worked.
int print(const std::string& text) {
  std::cout << text << std::flush;
  return std::cout ? exit_success : exit_failed;
}

CLI::App* command_of(CLI::App& above, const std::string& name) {
  const auto found = above.get_subcommands([&](CLI::App* one) { return one->get_name() == name; });
  return found.empty() ? nullptr : found.front();
}

/// The command that the words name, or a key of the swarm file.
int help(CLI::App& program, const std::vector<std::string>& words) {
  if (words.size() == 1 && command_of(program, words.front()) == nullptr) {
    if (const auto text = explained_key(words.front()); !text.empty()) return print(text);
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
  return print(help_text(above + command->get_name(), tree_of(*command)));
}

int completion(CLI::App& program, const std::string& shell) {
  const auto tree = tree_of(program);
  return print(shell == "bash"  ? bash_completion(tree)
               : shell == "zsh" ? zsh_completion(tree)
                                : fish_completion(tree));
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

void add_completion(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("completion", "Print a shell completion script");
  auto shell = std::make_shared<std::string>();
  command->add_option("SHELL", *shell, "The shell to generate the script for")
      ->required()
      ->type_name("")
      ->check(one_word_of({"bash", "zsh", "fish"}));
  command->footer(
      "The script completes commands, options, swarm file keys and their values. To enable it in "
      "the current shell, run `source <(starling completion bash)`, or in fish `starling "
      "completion fish | source`.");
  command->callback([shell, &program, &status] { status = completion(program, *shell); });
}

void add_manual(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("manual", "Print the manual page in troff format");
  auto markdown = std::make_shared<bool>(false);
  command->add_flag("--markdown", *markdown, "Print the command reference in Markdown instead");
  command->footer("To read the manual page, run `starling manual | man -l -`.");
  command->callback([markdown, &program, &status] {
    const auto tree = tree_of(program);
    status = print(*markdown ? command_reference(tree) : manual_page(tree, STARLING_VERSION));
  });
}

}  // namespace starling::deploy
