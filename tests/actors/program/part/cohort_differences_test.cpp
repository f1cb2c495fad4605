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
