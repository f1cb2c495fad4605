#include "optimizers/core/kernels/softmax.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <vector>

#include "messages/types/random.hpp"

using namespace starling::optimizers::kernels;

TEST_CASE("the index of the largest is that of std::max_element, with ties and NaN") {
  starling::messages::random_source random(1);
  for (int turn = 0; turn < 500; ++turn) {
    std::vector<float> x(1 + random.below(70));
    for (float& one : x) one = static_cast<float>(random.below(30)) - 40;
    if (turn % 2 == 0) x[random.below(x.size())] = std::numeric_limits<float>::quiet_NaN();
    const auto expected = std::max_element(x.begin(), x.end()) - x.begin();
    CHECK(index_of_largest(x) == static_cast<std::size_t>(expected));
  }
}

TEST_CASE("exponentials and their sum have the bits of a loop over std::exp") {
  std::vector<float> x{0, -std::numeric_limits<float>::infinity(), -1e30F};
  // Every 251st float from -1e-9 to -120, past the subnormal results.
  for (auto bits = std::bit_cast<std::uint32_t>(-1e-9F);
       bits < std::bit_cast<std::uint32_t>(-120.0F); bits += 251) {
    x.push_back(std::bit_cast<float>(bits));
  }
  for (const float largest : {0.0F, 2.5F}) {
    auto expected = x, found = x;
    float sum = 0;
    for (float& one : expected) {
      one = std::exp(one - largest);
      sum += one;
    }
    CHECK(exponentiate(found, largest) == sum);
    CHECK((found == expected));
  }
}

TEST_CASE("a NaN among the outputs reaches the sum of their exponentials") {
  std::vector<float> x(20, -1);
  x[2] = std::numeric_limits<float>::quiet_NaN();
  CHECK(std::isnan(exponentiate(x, 0)));
}

TEST_CASE("rescaling multiplies twice and then divides") {
  std::vector<float> x(21, 0.7F);
  rescale(x, 0.3F, 1.1F, 7);
  CHECK(x == std::vector<float>(21, 0.7F * 0.3F * 1.1F / 7));
}
