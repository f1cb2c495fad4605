#include "optimizers/backends/devices/runtime/range_allocator.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <stdexcept>
#include <vector>

using namespace starling::optimizers::devices;

TEST_CASE("the range allocator finds the best fit of a map of all units") {
  constexpr std::uint64_t unit = range_allocator::alignment, units = 200;
  range_allocator free;
  free.add({.first = 0, .size = units * unit});
  std::vector<bool> used(units);
  const auto best_fit = [&](std::uint64_t wanted) {
    std::optional<std::uint64_t> best;
    for (std::uint64_t first = 0, best_size = units + 1, end = 0; first < units; first = end + 1) {
      for (end = first; end < units && !used[end];) ++end;
      if (end - first < wanted || end - first >= best_size) continue;
      best = first * unit;
      best_size = end - first;
    }
    return best;
  };
  const auto mark = [&](byte_range range, bool value) {
    for (auto at = range.first; at < range.first + range.size; at += unit) used[at / unit] = value;
  };
  std::mt19937 draw(1);  // NOLINT(bugprone-random-generator-seed): tests repeat
  std::vector<byte_range> taken;
  for (int step = 0; step < 3000; ++step) {
    if (draw() % 5 < 2 && !taken.empty()) {
      std::swap(taken[draw() % taken.size()], taken.back());
      free.add(taken.back());
      mark(taken.back(), false);
      taken.pop_back();
      continue;
    }
    const auto wanted = 1 + (draw() % 12);
    const auto first = free.take(wanted * unit);
    REQUIRE(first == best_fit(wanted));
    if (first) mark(taken.emplace_back(*first, wanted * unit), true);
  }
  CHECK_FALSE(free.take_whole({.first = 0, .size = units * unit}));
  for (const auto range : taken) free.add(range);
  CHECK(free.free_before(units * unit) == units * unit);
  CHECK(free.take_whole({.first = 0, .size = units * unit}));
  CHECK_FALSE(free.take(unit));
}

TEST_CASE("a range cannot be freed twice") {
  range_allocator free;
  free.add({.first = 512, .size = 512});
  CHECK_THROWS_AS(free.add({.first = 768, .size = 512}), std::logic_error);
  CHECK_THROWS_AS(free.add({.first = 256, .size = 512}), std::logic_error);
  CHECK(free.free_before(1280) == 0);
}
