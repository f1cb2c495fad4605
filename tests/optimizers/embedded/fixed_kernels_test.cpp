#include <doctest/doctest.h>

#include "tests/optimizers/embedded/kernel_oracle.hpp"

TEST_CASE("the fixed-point kernels round and saturate like plain 64-bit arithmetic") {
  CHECK(starling::kernel_oracle::count_mismatches(2000) == 0);
}
