#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

namespace {

void check_attention(std::size_t length, std::size_t heads, std::size_t head_width,
                     const support::comparison& how = {}) {
  const auto data = support::data_of({.shape = {1, length, 4}, .classes = 0, .count = 2});
  const std::vector<std::string> stack{"linear " + std::to_string(heads * head_width),
                                       "attention " + std::to_string(heads), "dense auto"};
  support::check_model(support::network_of(stack, *data), data, how);
}

}  // namespace

TEST_CASE("attention with an odd width and a short last tile is the processor's (small)" *
          doctest::test_suite("devices")) {
  check_attention(19, 2, 3);
}

TEST_CASE("attention over several blocks of places and slices of a head is the processor's" *
          doctest::test_suite("devices")) {
  check_attention(70, 1, 68);
}

TEST_CASE("attention on tensor cores is the processor's, up to the rounding of its factors" *
          doctest::test_suite("devices")) {
  // TF32 keeps 11 bits, and bfloat16 8.
  const support::gpu::load_options cores{.allows_tf32 = true, .emulates_tensor_cores = true};
  check_attention(70, 1, 68, {.tolerance = 2e-3, .options = cores});
  // The reference is float32: a processor in bfloat16 rounds other numbers than a device.
  const auto data =
      support::data_of({.shape = {1, 19}, .classes = 11, .is_text = true, .count = 1});
  const std::vector<std::string> stack{"tied 16", "attention 1", "end"};
  const auto exact = support::network_of(stack, *data);
  const auto halved =
      support::network_of(stack, *data, {.halves = support::learning::kernels::half_format::bf16});
  for (const auto& on : support::devices()) {
    const auto loaded = support::gpu::load_model(on, halved, 1, cores);
    const auto start = support::noisy_start(*exact);
    CHECK(
        support::gpu::difference_from_processor(*loaded, *exact, start, data, 2e-2).value_or("") ==
        "");
  }
}
