#pragma once

#include <string>
#include <string_view>

#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {

/// The manual page of the program, in troff's `man` macros and ASCII; `version` stands at its foot.
std::string manual_page(const command_description& program, std::string_view version);

}  // namespace starling::deploy
