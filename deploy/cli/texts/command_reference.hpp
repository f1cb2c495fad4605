#pragma once

#include <string>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// Returns docs/reference/commands.md: an index by group, then a section for every command.
/// The section of `starling job submit` has the anchor `#starling-job-submit`.
std::string command_reference(const command_description& program);

}  // namespace starling::deploy
