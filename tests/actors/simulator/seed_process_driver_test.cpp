#include "actors/simulator/seed_process_driver.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <stdexcept>
#include <string>
#include <vector>

#include <sys/resource.h>
#include <unistd.h>

using namespace starling;

namespace {

/// Each report as "seed topology" or "seed invariant: detail".
std::vector<std::string> outcomes_of(const actors::seed_range& range,
                                     const std::function<void(std::uint64_t)>& fault) {
  std::vector<std::string> all;
  const auto simulate = [&](std::uint64_t seed) {
    fault(seed);
    return actors::seed_report{seed, "star"};
  };
  actors::simulate_seeds(range, simulate, [&](const actors::seed_report& report) {
    auto& line = all.emplace_back(std::to_string(report.seed) + ' ' + report.topology);
    for (const auto& one : report.checks.violations) {
      line.append(to_string(one.which)).append(": ").append(one.detail);
    }
  });
  return all;
}

}  // namespace

TEST_CASE("a seed that throws, aborts or exits is reported, and the next ones run") {
  const auto all = outcomes_of({.first = 10, .count = 6}, [](std::uint64_t seed) {
    const rlimit no_core_file{};
    ::setrlimit(RLIMIT_CORE, &no_core_file);
    if (seed == 11) throw std::logic_error("a bug");
    if (seed == 12) std::abort();
    if (seed == 14) ::_exit(3);
  });
  CHECK(all == std::vector<std::string>{"10 star", "11 NoCrash: a bug",
                                        "12 NoCrash: the process was ended by signal 6 (Aborted)",
                                        "13 star", "14 NoCrash: the process exited with status 3",
                                        "15 star"});
}

TEST_CASE("a seed that hangs is reported, and its process is ended") {
  const actors::seed_range range{.first = 5, .count = 2, .timeout = std::chrono::milliseconds(100)};
  const auto all = outcomes_of(range, [](std::uint64_t) {
    for (;;) ::pause();
  });
  CHECK(all == std::vector<std::string>{"5 Termination: no result after 100ms",
                                        "6 Termination: no result after 100ms"});
}

TEST_CASE("a range that is stopped reports nothing of the seed that is running") {
  const actors::seed_range range{.count = 1000, .stop = [] { return true; }};
  CHECK(outcomes_of(range, [](std::uint64_t) { ::pause(); }).empty());
}
