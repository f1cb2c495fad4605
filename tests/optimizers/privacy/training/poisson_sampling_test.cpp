#include "optimizers/privacy/training/poisson_sampling.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <vector>

using namespace starling::optimizers;
using starling::messages::key_stream;
using starling::messages::stream_key;

// Tolerances are four standard deviations.

TEST_CASE("rows are sampled at the rate, also where only ties of the first byte decide") {
  key_stream stream{stream_key{}};
  std::vector<std::uint32_t> positions;
  constexpr double rows = 1'000'000;
  for (const double rate : {0.001, 1.0 / 256, 1.0 / 30, 0.5, 0.999}) {
    CAPTURE(rate);
    sample_poisson(stream, static_cast<std::size_t>(rows), rate, positions);
    const auto count = static_cast<double>(positions.size());
    CHECK(std::abs(count - rows * rate) < 4 * std::sqrt(rows * rate * (1 - rate)));
    CHECK(std::ranges::adjacent_find(positions, std::greater_equal<>()) == positions.end());
    CHECK(positions.back() < rows);
  }
}

TEST_CASE("rows are sampled independently: all subsets of three have their probability") {
  key_stream stream{stream_key{}};
  std::vector<std::uint32_t> positions;
  constexpr int draws = 2'000;
  std::vector<double> counts(8);
  for (int i = 0; i < draws; ++i) {
    sample_poisson(stream, 3, 0.3, positions);
    std::size_t subset = 0;
    for (const auto position : positions) subset |= std::size_t{1} << position;
    ++counts[subset];
  }
  for (unsigned subset = 0; subset < 8; ++subset) {
    const int size = std::popcount(subset);
    const double expected = draws * std::pow(0.3, size) * std::pow(0.7, 3 - size);
    CHECK(std::abs(counts[subset] - expected) < 4 * std::sqrt(expected));
  }
}

TEST_CASE("a rate of 1 takes all rows, and a rate of 0 none") {
  key_stream stream{stream_key{}};
  std::vector<std::uint32_t> positions;
  sample_poisson(stream, 3, 1, positions);
  CHECK(positions == std::vector<std::uint32_t>{0, 1, 2});
  sample_poisson(stream, 10'000, 0, positions);
  CHECK(positions.empty());
}
