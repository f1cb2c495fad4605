#pragma once

#include <string>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// A script that teaches zsh the program's commands, flags and their words, with what they mean.
std::string zsh_completion(const command_description& program);

}  // namespace starling::deploy
