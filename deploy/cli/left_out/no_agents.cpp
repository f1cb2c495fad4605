// Replaces the commands for agents in a build with STARLING_KNOWLEDGE=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_coordinator(CLI::App& program) {
  add_left_out_command(program, "coordinator", "STARLING_KNOWLEDGE");
}

void add_agent(CLI::App& program, const std::vector<std::string>& /*tasks*/) {
  add_left_out_command(program, "agent", "STARLING_KNOWLEDGE");
}

}  // namespace starling::deploy
