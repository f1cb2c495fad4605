#include "optimizers/privacy/noise/gaussian_mechanism.hpp"

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::optimizers;

namespace {

messages::key_stream stream_number(std::uint64_t nonce) {
  return messages::key_stream(messages::stream_key{}, nonce);
}

/// Returns the grid points of `sum`, by subtracting the same noise on zeros.
std::vector<std::int32_t> grid_points(const noise_grid& grid, const std::vector<float>& sum) {
  std::vector<std::uint32_t> words(sum.size());
  std::vector<std::uint32_t> noise(sum.size());
  auto stream = stream_number(0);
  auto again = stream_number(0);
  add_noise_to_words(grid, stream, sum, words);
  add_noise_to_words(grid, again, std::vector<float>(sum.size()), noise);
  std::vector<std::int32_t> points;
  for (std::size_t i = 0; i < sum.size(); ++i) {
    points.push_back(static_cast<std::int32_t>(words[i] - noise[i]));
  }
  return points;
}

/// Checks the mean and variance to five standard errors.
void check_moments(const std::vector<float>& values, double mean, double deviation) {
  double sum = 0;
  double square = 0;
  for (const float x : values) {
    sum += (x - mean) / deviation;
    square += std::pow((x - mean) / deviation, 2);
  }
  const auto n = static_cast<double>(values.size());
  CHECK(std::abs(sum / n) < 5 / std::sqrt(n));
  CHECK(std::abs(square / n - 1) < 5 * std::sqrt(2 / n));
}

}  // namespace

TEST_CASE("local noise has the standard deviation noise * clip, on both grids") {
  for (const double noise : {1.25, 30.0}) {
    std::vector<float> sum(300'001, -7);
    const auto grid = plan_local_noise({.noise = noise, .clip = 0.5, .dimension = sum.size()});
    REQUIRE(grid);
    CHECK(grid->width == (noise < 2 ? noise_width::standard : noise_width::wide));
    CHECK(grid->clip > 0.98 * 0.5);
    auto stream = stream_number(1);
    add_noise(*grid, stream, sum, 0.1);
    check_moments(sum, -0.7, 0.1 * noise * 0.5);
  }
}

TEST_CASE("the words of as many members as shares add up to the sum with the whole noise") {
  constexpr std::size_t size = 100'001;
  const auto grid = plan_shared_noise({.noise = 2, .clip = 3, .dimension = size}, 6);
  REQUIRE(grid);
  std::vector<std::uint32_t> total(size);
  std::vector<std::uint32_t> words(size);
  for (std::uint64_t member = 0; member < 6; ++member) {
    auto stream = stream_number(member);
    add_noise_to_words(*grid, stream, std::vector<float>(size, member == 0 ? -20 : 1), words);
    for (std::size_t i = 0; i < size; ++i) total[i] += words[i];
  }
  std::vector<float> sum;
  for (const auto word : total) {
    sum.push_back(static_cast<float>(static_cast<std::int32_t>(word) * grid->spacing));
  }
  check_moments(sum, -15, 2 * 3);
}

TEST_CASE("after rounding, sums that differ by the grid's norm differ by at most clip") {
  // The worst case: every coordinate is rounded down in one sum and up in the other.
  constexpr std::size_t size = 10'000;
  const auto grid = plan_shared_noise({.noise = 80'000 / 4002.0, .dimension = size}, 1);
  REQUIRE(grid);
  const double start = 0.49 * grid->spacing;
  const auto without = grid_points(*grid, std::vector(size, static_cast<float>(start)));
  const auto with =
      grid_points(*grid, std::vector(size, static_cast<float>(start + grid->clip / 100)));
  double square = 0;
  for (std::size_t i = 0; i < size; ++i) square += std::pow(with[i] - without[i], 2);
  CHECK(std::sqrt(square) * grid->spacing <= 1);
  CHECK(std::sqrt(square) * grid->spacing > 0.999);
}

TEST_CASE("a noisy sum depends on the sum only through its grid points") {
  const noise_grid grid{.spacing = 0.25, .clip = 1};
  const float nan = std::numeric_limits<float>::quiet_NaN();
  const float infinity = std::numeric_limits<float>::infinity();
  std::vector<float> one{0.1F, -0.9F, 1e-40F, nan, -nan, infinity, -infinity};
  std::vector<float> other{-0.1F, -1.1F, 0, 0, 0, 1e30F, -1e30F};
  CHECK(grid_points(grid, {0.1F, -0.9F, 0.4F, nan}) == std::vector<std::int32_t>{0, -4, 2, 0});
  auto stream = stream_number(4);
  auto again = stream_number(4);
  add_noise(grid, stream, one);
  add_noise(grid, again, other);
  CHECK(one == other);
  for (const float x : one) CHECK(std::isfinite(x));
}

TEST_CASE("a sum of the stated maximum does not wrap") {
  const auto grid = plan_shared_noise({.dimension = 1000}, 1);
  REQUIRE(grid);
  const auto limit = static_cast<float>(unwrapped_sum_max(*grid, 1));
  std::vector<std::uint32_t> words(1000);
  auto stream = stream_number(5);
  add_noise_to_words(*grid, stream, std::vector(words.size(), limit), words);
  for (const auto word : words) REQUIRE(static_cast<std::int32_t>(word) > 0x7ff00000 - 1'000'000);
}

TEST_CASE("a noise grid that cannot work is rejected with the reason") {
  CHECK(plan_local_noise({.noise = 0}).error().starts_with("noise: "));
  CHECK(plan_local_noise({.clip = -1}).error().starts_with("clip: "));
  CHECK(plan_local_noise({.clip = std::nan("")}).error().starts_with("clip: "));
  CHECK(!plan_shared_noise({}, 0));
  CHECK(plan_shared_noise({.noise = 50, .dimension = 1'000'000}, 1)
            .error()
            .ends_with("the maximum is 40.00"));
  CHECK(plan_shared_noise({.noise = 39.99, .dimension = 1'000'000}, 1));
  CHECK(plan_local_noise({.noise = 50, .dimension = 1'000'000'000}));
}
