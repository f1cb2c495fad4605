#pragma once

#include <string>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// Returns what `--help` prints, wrapped at 80 columns. `full_name` is "starling bench train".
std::string help_text(const std::string& full_name, const command_description& command);

}  // namespace starling::deploy
