// Replaces `starling enroll` in a build with STARLING_RADIO=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_enroll(CLI::App& program, int& /*status*/) {
  add_left_out_command(program, "enroll", "STARLING_RADIO");
}

}  // namespace starling::deploy
