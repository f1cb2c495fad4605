#include "optimizers/networks/kernels/max_pool.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling::optimizers::kernels;

TEST_CASE("of equal numbers the first gets the whole delta") {
  const pool all{.side = 2, .height = 1, .width = 1, .channels = 1, .row = 2};
  const std::vector<float> pixels{3, 7, 7, 7};
  float largest = 0;
  take_largest(all, pixels.data(), &largest);
  CHECK(largest == 7);
  const float delta = 5;
  std::vector<float> deltas(4, 9);
  give_to_largest(all, pixels.data(), &largest, &delta, deltas.data());
  CHECK(deltas == std::vector<float>{0, 5, 0, 0});
}
