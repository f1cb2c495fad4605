#pragma once

#include <CLI/App.hpp>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// A program or a command of it as data, with the words that `one_word_of` and `offered` name.
command_description tree_of(CLI::App& command);

/// Lets `~/` begin the name of any file or folder: a shell does not look into --report=~/out.
void accept_home_folder(CLI::App& command);

/// Makes `--help` of a command and its subcommands print `help_text`, whose layout does not depend
/// on the version of CLI11. Call it after all subcommands have been added.
void use_help_text(CLI::App& command);

}  // namespace starling::deploy
