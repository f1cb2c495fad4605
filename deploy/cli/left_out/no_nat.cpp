// Replaces `starling rendezvous` in a build with STARLING_NAT=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_rendezvous(CLI::App& program, int& /*status*/) {
  add_left_out_command(program, "rendezvous", "STARLING_NAT");
}

}  // namespace starling::deploy
