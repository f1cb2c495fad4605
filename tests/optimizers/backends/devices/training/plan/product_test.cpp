#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

namespace {

using namespace starling::optimizers;

/// One layer whose weights span several tiles of any size, and end inside one.
void check_tiles(devices::tiling tiles, support::comparison how,
                 const activation_storage& storage = {}) {
  const auto data = support::data_of({.shape = {140}, .classes = 135, .count = 4});
  const auto learned = support::network_of({"dense auto"}, *data, storage);
  how.options.retile = [=](const devices::product_shape&, devices::tiling) { return tiles; };
  for (const auto& on : support::devices()) {
    const auto loaded = devices::load_model(on, learned, 1, how.options);
    const auto start = support::noisy_start(*learned);
    CHECK(devices::difference_from_processor(*loaded, *learned, start, data, how.tolerance)
              .value_or("") == "");
    if (!loaded->rounds_factors()) continue;
    CHECK(devices::difference_from_processor(*loaded, *learned, start, data, 1e-5).has_value());
  }
}

}  // namespace

TEST_CASE("the largest tiles and split sums give the processor's gradients" *
          doctest::test_suite("devices")) {
  check_tiles({.rows = 128, .columns = 128, .depth = 16, .splits = 2}, {});
}

TEST_CASE("the fragments of tensor cores give the processor's gradients within TF32's error" *
          doctest::test_suite("devices")) {
  check_tiles({.rows = 128, .columns = 64, .depth = 16},
              {.tolerance = 2e-3, .options = {.allows_tf32 = true, .emulates_tensor_cores = true}});
  check_tiles({.rows = 64, .columns = 16, .depth = 32},
              {.tolerance = 2e-3, .options = {.allows_tf32 = true, .emulates_tensor_cores = true}});
}

// bfloat16 has three bits fewer than TF32, hence eight times its tolerance.
TEST_CASE("products in bfloat16 are within its error, with and without tensor cores" *
          doctest::test_suite("devices")) {
  for (const bool emulates : {false, true}) {
    check_tiles({.rows = 64, .columns = 32, .depth = 32},
                {.tolerance = 1.6e-2, .options = {.emulates_tensor_cores = emulates}},
                {.products = kernels::product_path::bf16_portable});
  }
}
