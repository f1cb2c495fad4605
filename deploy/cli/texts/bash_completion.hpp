#pragma once

#include <string>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// A script that teaches bash 4 or newer the program's commands, flags and their words.
std::string bash_completion(const command_description& program);

}  // namespace starling::deploy
