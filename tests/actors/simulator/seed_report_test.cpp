#include "actors/simulator/seed_report.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("a summary counts all seeds and checks, and keeps the first failures") {
  actors::simulation_summary summary;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    actors::seed_report report{seed, "star", {"median"}, {"loss"}, {{"other_check", 2}}};
    for (int i = 0; i < 3 && seed > 50; ++i) {
      report.checks.check(actors::invariant::agreement, seed % 2 == 0, [] { return "differ"; });
    }
    summary.add(report);
  }
  CHECK(summary.seeds == 300);
  CHECK(summary.failed == 125);
  CHECK(summary.features == actors::name_counts{{"median", 300}});
  CHECK(summary.redraws == actors::name_counts{{"other_check", 600}});
  const auto& agreement = summary.invariants[std::size_t(actors::invariant::agreement)];
  CHECK(agreement.seeds == 250);
  CHECK(agreement.checks == 750);
  CHECK(agreement.failed == 125);
  REQUIRE(summary.failures.size() == actors::simulation_summary::failures_kept_max);
  CHECK(summary.failures.front().seed == 51);
  CHECK(summary.failures.front().checks.violations.size() == 1);
}
