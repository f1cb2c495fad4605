#pragma once

#include <string>
#include <vector>

#include "deploy/cli/texts/command_tree.hpp"

// Text that `--help`, the manual page and the Markdown reference share. Backticks mark code.

namespace starling::deploy {

/// Returns "starling run [OPTIONS] FILE" for the `full_name` "starling run".
std::string usage_line(const std::string& full_name, const command_description& command);

/// Returns the description of a flag or an argument, followed by its constraints and its default.
std::string full_description(const flag_description& flag);

/// Returns the paragraphs of `command.closing`.
std::vector<std::string> closing_paragraphs(const command_description& command);

/// Removes the backticks around single words. A command of several words keeps them.
std::string plain_text(const std::string& text);

}  // namespace starling::deploy
