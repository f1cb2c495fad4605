#pragma once

#include <vector>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// Sets the `group` and `page` of the program's top-level commands and sorts them by group.
/// A command that the table lacks comes last, without a group; a test fails on that.
void assign_groups(std::vector<command_description>& commands);

/// Each command outside the core, with its module.
std::vector<std::pair<std::string_view, std::string_view>> commands_of_modules();

}  // namespace starling::deploy
