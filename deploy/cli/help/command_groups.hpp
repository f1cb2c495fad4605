#pragma once

#include <vector>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// Sets the `group` and `page` of the program's top-level commands and sorts them by group.
/// A command that the table lacks comes last, without a group; a test fails on that.
void assign_groups(std::vector<command_description>& commands);

}  // namespace starling::deploy
