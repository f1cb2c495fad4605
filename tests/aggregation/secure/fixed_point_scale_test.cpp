#include "aggregation/secure/fixed_point_scale.hpp"

#include <cmath>
#include <limits>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::aggregation;

TEST_CASE("the fixed-point scale is the finest power of two at which no sum wraps") {
  constexpr double sum_max = std::numeric_limits<std::int32_t>::max();
  for (const std::size_t members : {1U, 2U, 3U, 4U, 10U, 255U, 256U}) {
    for (const double bound : {1e-20, 0.001, 0.99999999, 1.0, 3.7, 512.0, 1e20}) {
      const auto scale = fixed_point_scale::for_sum(members, bound).value();
      const std::vector<float> extremes{3e38F, -3e38F, static_cast<float>(bound)};
      std::vector<std::int32_t> out(3);
      CHECK(scale.quantise(extremes, out) == 2);
      CHECK(out[0] == -out[1]);
      CHECK(out[0] == out[2]);
      CHECK(static_cast<double>(members) * out[0] <= sum_max);
      CHECK(2.0 * out[0] >= summand_max(members));
    }
  }
}

TEST_CASE("quantising rounds to the nearest step, and the mean undoes it") {
  const auto scale = fixed_point_scale::for_sum(4, 300).value();
  REQUIRE(scale.factor() == 0x1p20);
  std::vector<float> values;
  for (int i = -3000; i <= 3000; ++i)
    values.push_back(std::pow(static_cast<float>(i), 5.F) / 1e15F);
  std::vector<std::int32_t> out(values.size());
  CHECK(scale.quantise(values, out) == 0);
  std::vector<float> halves(values.size());
  scale.mean(out, 2, halves);
  for (std::size_t i = 0; i < values.size(); ++i) {
    REQUIRE(out[i] == std::lround(values[i] * 0x1p20));
    REQUIRE(std::abs(2 * halves[i] - values[i]) <= 0x1p-21);  // half a step
  }
}

TEST_CASE("quantising counts NaN as zero and limits infinities") {
  const auto scale = fixed_point_scale::for_sum(4, 1).value();
  constexpr float infinity = std::numeric_limits<float>::infinity();
  const std::vector<float> values{std::nanf(""), infinity, -infinity, 0.5F};
  std::vector<std::int32_t> out(4);
  CHECK(scale.quantise(values, out) == 3);
  CHECK(out == std::vector<std::int32_t>{0, 1 << 28, -(1 << 28), 1 << 27});
}

TEST_CASE("there is no fixed-point scale for an unusable bound or number of members") {
  for (const double bound : {0.0, -1.0, 1e21, std::nan("")}) {
    CHECK_FALSE(fixed_point_scale::for_sum(4, bound));
  }
  CHECK_FALSE(fixed_point_scale::for_sum(0, 1));
  CHECK_FALSE(fixed_point_scale::for_sum(257, 1));
}
