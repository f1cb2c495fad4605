#include "deploy/cli/flags/flags.hpp"

#include "deploy/cli/help/program_tree.hpp"
#include "deploy/cli/texts/bash_completion.hpp"
#include "deploy/cli/texts/command_reference.hpp"
#include "deploy/cli/texts/fish_completion.hpp"
#include "deploy/cli/texts/manual.hpp"
#include "deploy/cli/texts/zsh_completion.hpp"

namespace starling::deploy {

namespace {

int completion(CLI::App& program, const std::string& shell) {
  const auto tree = tree_of(program);
  return print_text(shell == "bash"  ? bash_completion(tree)
                    : shell == "zsh" ? zsh_completion(tree)
                                     : fish_completion(tree));
}

}  // namespace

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
    status = print_text(*markdown ? command_reference(tree) : manual_page(tree, STARLING_VERSION));
  });
}

}  // namespace starling::deploy
