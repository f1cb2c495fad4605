// Replaces `starling ros` in a build with STARLING_ROS=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_ros(CLI::App& program) {
  add_left_out_command(program, "ros", "STARLING_ROS");
}

}  // namespace starling::deploy
