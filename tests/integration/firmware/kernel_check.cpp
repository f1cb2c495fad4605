// An image that runs the check of the fixed-point kernels with a board's own instructions.

#include "deploy/firmware/agent/log.hpp"
#include "tests/optimizers/embedded/kernel_oracle.hpp"

void starling::board::run() {
  firmware::log_line("mismatches: ", kernel_oracle::count_mismatches(5000), ".");
  reset();
}
