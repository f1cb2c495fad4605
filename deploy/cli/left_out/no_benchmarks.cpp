// Replaces `starling bench` in a build with STARLING_BENCHMARKS=OFF.

#include "deploy/cli/left_out/left_out_command.hpp"

namespace starling::deploy {

void add_bench(CLI::App& program, int& /*status*/) {
  add_left_out_command(program, "bench", "STARLING_BENCHMARKS");
}

}  // namespace starling::deploy
