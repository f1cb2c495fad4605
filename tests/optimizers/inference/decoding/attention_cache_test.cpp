#include "optimizers/inference/decoding/attention_cache.hpp"

#include <array>
#include <cmath>

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("each head weights the stored values by the softmax of its own scores") {
  optimizers::attention_cache cache({.heads = 2, .channels = 2, .positions = 3});
  const std::array<float, 6> first{0, 0, 0, 0, 10, 100};
  const std::array<float, 6> second{0, 0, std::log(3.0F), 5, 20, 300};
  cache.store(0, first.data());
  cache.store(1, second.data());
  const std::array<float, 2> query{1, 0};
  std::array<float, 2> gathered{};
  cache.attend(1, query.data(), gathered.data());
  CHECK(gathered[0] == doctest::Approx(0.25 * 10 + 0.75 * 20));
  CHECK(gathered[1] == doctest::Approx(200));
  cache.attend(0, query.data(), gathered.data());
  CHECK(gathered == std::array<float, 2>{10, 100});
}
