#include "actors/program/part/cohort_differences.hpp"

#include <doctest/doctest.h>

#include <numeric>

namespace {

/// The lines of 1 to 100 that are outside first to last.
std::vector<std::uint64_t> all_but(std::uint64_t first, std::uint64_t last) {
  std::vector<std::uint64_t> lines(100);
  std::iota(lines.begin(), lines.end(), 1);
  std::erase_if(lines, [&](auto line) { return line >= first && line <= last; });
  return lines;
}

}  // namespace

TEST_CASE("cohorts whose sums leave a few rows are found, in pairs and in combination") {
  starling::programs::cohort_differences cohorts(100, 5);
  CHECK(cohorts.add(all_but(11, 100)) == 0);
  CHECK(cohorts.add(all_but(11, 100)) == 0);
  CHECK(cohorts.add(all_but(12, 100)) == 1);
  CHECK(cohorts.add(all_but(11, 50)) == 0);
  CHECK(cohorts.add(all_but(53, 100)) == 2);
  CHECK(cohorts.add(all_but(51, 100)) == 0);
  CHECK(cohorts.add(all_but(56, 100)) == 0);
}

TEST_CASE(
    "a combination is found among more than 32 cohorts, and beyond the limits none is cleared") {
  const auto without = [](std::uint64_t first, std::uint64_t end) {
    std::vector<std::uint64_t> lines(end - first);
    std::iota(lines.begin(), lines.end(), first);
    return lines;
  };
  starling::programs::cohort_differences cohorts(1000, 5);
  CHECK(cohorts.add({}) == 0);
  for (std::uint64_t i = 0; i < 40; ++i) CHECK(cohorts.add(without(10 * i, 10 * i + 10)) == 0);
  CHECK(cohorts.add(without(380, 402)) == 2);
  for (std::uint64_t i = 40; i < 63; ++i) CHECK(cohorts.add(without(10 * i, 10 * i + 10)) == 0);
  CHECK(!cohorts.add(without(900, 1000)).has_value());

  constexpr std::uint64_t rows = 1 << 16;
  starling::programs::cohort_differences by_bit(rows, 2);
  for (unsigned bit = 0; bit < 16; ++bit) {
    auto lines = without(0, rows);
    std::erase_if(lines, [bit](auto line) { return (line >> bit & 1U) == 0; });
    CHECK(by_bit.add(lines).has_value() == (bit < 15));
  }
}
