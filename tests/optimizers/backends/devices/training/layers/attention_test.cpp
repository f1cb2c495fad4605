#include <doctest/doctest.h>

#include "tests/support/device_models.hpp"

namespace {

void check_attention(std::size_t length, std::size_t heads, std::size_t head_width,
                     const support::comparison& how = {},
                     const support::learning::activation_storage& storage = {}) {
  const auto data = support::data_of({.shape = {1, length, 4}, .classes = 0, .count = 2});
  const std::vector<std::string> stack{"linear " + std::to_string(heads * head_width),
                                       "attention " + std::to_string(heads), "dense auto"};
  support::check_model(support::network_of(stack, *data, storage), data, how);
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
  check_attention(19, 2, 16, {.tolerance = 2e-2, .options = cores},
                  {.halves = support::learning::kernels::half_format::bf16});
}
