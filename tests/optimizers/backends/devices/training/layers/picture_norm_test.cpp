#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "optimizers/core/models/partial_model.hpp"
#include "tests/support/device_models.hpp"

TEST_CASE("group norm and batch norm in a residual block are the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack(
      {"group_norm 2", "silu", "residual", "batch_norm", "end", "relu", "mean_pool"},
      {.shape = {5, 5, 4}, .classes = 4, .count = 5});
}

TEST_CASE("norms of pictures that registers cannot hold are the processor's" *
          doctest::test_suite("devices")) {
  // After mean pooling the deltas would cancel, and the processor's long sums be too inexact.
  support::check_stack({"conv 24 1", "batch_norm", "gelu", "group_norm 2", "gelu", "dense auto"},
                       {.shape = {27, 26, 3}, .count = 5});
}

TEST_CASE("a batch norm with fixed blocks is the processor's" * doctest::test_suite("devices")) {
  const auto data = support::data_of({.shape = {3, 3, 4}, .classes = 4});
  const auto whole = support::network_of({"batch_norm", "relu", "mean_pool"}, *data);
  const std::vector<std::string> learned{"shift", "variance"};
  support::check_model(std::make_shared<support::learning::partial_model>(
                           whole, learned, support::noisy_start(*whole)),
                       data);
}

TEST_CASE("a device names a group of channels that is too wide for a block") {
  const auto data = support::data_of({});
  const auto learned = support::network_of({"dense 257", "group_norm 1", "dense auto"}, *data);
  CHECK(support::gpu::unsupported_part(*learned).value_or("") ==
        "the layer group_norm with 257 channels in a group");
}
