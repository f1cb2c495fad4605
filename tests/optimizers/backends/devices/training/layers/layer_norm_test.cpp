#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

TEST_CASE("a layer norm that adds a residual block's deltas is the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"layer_norm", "linear 37", "residual", "layer_norm", "end", "dense auto"},
                       {.shape = {1, 3, 4}, .count = 3});
}

TEST_CASE("a layer norm of rows that several warps share is the processor's" *
          doctest::test_suite("devices")) {
  support::check_stack({"linear 1028", "layer_norm", "dense auto"},
                       {.shape = {1, 5, 4}, .count = 3});
}

TEST_CASE("a device rejects a layer norm whose rows do not fit a block") {
  const auto data = support::data_of({.shape = {8'193}, .count = 1});
  CHECK(support::gpu::unsupported_part(*support::network_of({"layer_norm", "dense auto"}, *data)) ==
        "a layer_norm of more than 8192 channels");
}
