#pragma once

#include <stdexcept>
#include <string>

#include <CLI/App.hpp>

#include "deploy/cli/flags/commands.hpp"

namespace starling::deploy {

/// Adds a command that accepts any arguments and fails with the CMake option that provides it.
inline void add_left_out_command(CLI::App& program, const std::string& name,
                                 const std::string& option) {
  const std::string reason = "not in this build; configure it with -D" + option + "=ON";
  auto* command = program.add_subcommand(name, "(" + reason + ")");
  command->prefix_command();
  command->callback(
      [name, reason] { throw std::runtime_error("the command " + name + " is " + reason); });
}

}  // namespace starling::deploy
