#include "aggregation/robust/drawn_coordinates.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/aggregation/oracle.hpp"

namespace {

using starling::aggregation::drawn_coordinates;
using starling::messages::random_source;

TEST_CASE("drawn coordinates are as many as asked for, ascending, each at most once") {
  random_source random(1);
  for (std::size_t count = 0; count <= 40; ++count) {
    const auto chosen = drawn_coordinates(random, 40, count);
    CHECK(chosen.size() == count);
    CHECK(std::is_sorted(chosen.begin(), chosen.end()));
    CHECK(std::adjacent_find(chosen.begin(), chosen.end()) == chosen.end());
    CHECK((chosen.empty() || chosen.back() < 40));
  }
}

TEST_CASE("each coordinate is drawn equally often") {
  random_source random(2);
  std::vector<int> drawn(20);
  for (int draw = 0; draw < 10'000; ++draw) {
    for (const std::size_t k : drawn_coordinates(random, 20, 5)) ++drawn[k];
  }
  // 2 500 each; five standard deviations of a binomial count are 217.
  for (const int count : drawn) CHECK(std::abs(count - 2500) < 217);
}

}  // namespace
