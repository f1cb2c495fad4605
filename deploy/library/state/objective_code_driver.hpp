#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace starling::deploy {

/// The files of code that a command runs: its program, unless that is an interpreter or a tool of
/// the system, and each script among its arguments, also after `-m` and inside `sh -c`. A Python
/// script comes with what it imports from its folder. Other files may be outputs, and are left out.
std::vector<std::filesystem::path> code_of_command(const std::vector<std::string>& command);

}  // namespace starling::deploy
