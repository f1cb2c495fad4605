#include <doctest/doctest.h>

#include <memory>

#include "tests/support/device_models.hpp"

TEST_CASE("pooling that leaves pixels out is the processor's (small)" *
          doctest::test_suite("devices")) {
  support::check_stack({"group_norm 1", "relu", "max_pool", "gelu", "mean_pool"},
                       {.shape = {5, 7, 3}, .classes = 3, .count = 5});
}

TEST_CASE("max pooling gives the delta to the first of equal pixels" *
          doctest::test_suite("devices")) {
  // A filter that sees only the first channel makes ties between pixels that differ in the second.
  auto data = std::make_shared<support::learning::dataset>(
      *support::data_of({.shape = {6, 6, 2}, .classes = 4}));
  for (std::size_t i = 0; i < data->inputs.size(); i += 2) {
    data->inputs[i] = data->inputs[i] > 0 ? 1.0F : -1.0F;
  }
  const auto learned = support::network_of({"conv 4 1", "max_pool 3", "mean_pool"}, *data);
  auto start = support::noisy_start(*learned);
  std::ranges::fill(start.mutate().subspan(4, 4), 0.0F);
  for (const auto& on : support::devices()) {
    const auto loaded = support::gpu::load_model(on, learned);
    CHECK(support::gpu::difference_from_processor(*loaded, *learned, start, data, 1e-4)
              .value_or("") == "");
  }
}

TEST_CASE("pictures that are stored in planes are the processor's (small)" *
          doctest::test_suite("devices")) {
  const auto data = support::data_of({.shape = {3, 6, 5}, .classes = 3, .count = 5});
  const auto learned = support::network_of({"group_norm 1", "mean_pool"}, *data);
  REQUIRE(learned->layout().front().size() == 3);
  support::check_model(learned, data);
}
