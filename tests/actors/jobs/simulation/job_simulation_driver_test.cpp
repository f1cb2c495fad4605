#include "actors/jobs/simulation/job_simulation_driver.hpp"

#include <set>

#include <doctest/doctest.h>

using namespace starling::actors;
using namespace std::chrono_literals;

namespace {

/// Two of ten workers lie together, 5 % of frames are lost, and everything crashes now and then.
job_simulation_options hostile(std::uint64_t jobs, std::uint64_t seed) {
  return {.jobs = jobs,
          .liars = 2,
          .redundancy = 5,
          .loss = 0.05,
          .crashes = jobs / 25,
          .disconnects = jobs / 25,
          .restarts = 1 + jobs / 200,
          .seed = seed};
}

job_simulation_result all_right(const job_simulation_options& options) {
  CAPTURE(options.seed);
  auto result = simulate_jobs(options);
  CHECK(result.first_problem == "");
  CHECK(result.right == options.jobs);
  CHECK(result.wrong + result.failed == 0);
  return result;
}

}  // namespace

TEST_CASE("without faults every job is right, and nobody is excluded") {
  const auto result = all_right({.jobs = 100});
  CHECK(result.executions >= result.shards);
  CHECK(result.workers_excluded == 0);
}

TEST_CASE("300 jobs are right and count once under loss, crashes and a lying minority") {
  const auto result = all_right(hostile(300, 1));
  CHECK(result.lies > 0);
  CHECK(result.crashes > 0);
  CHECK(result.disconnects > 0);
  CHECK(result.restarts > 0);
}

TEST_CASE("a seed repeats its trace, and another seed has another") {
  const auto trace = all_right(hostile(50, 2)).trace;
  CHECK(all_right(hostile(50, 2)).trace == trace);
  CHECK(all_right(hostile(50, 3)).trace != trace);
}

TEST_CASE("workers that always lie are outvoted and excluded") {
  CHECK(all_right({.jobs = 30, .liars = 2, .lie_rate = 1, .redundancy = 5}).workers_excluded == 2);
}

TEST_CASE("the simulation notices the wrong results of a lying majority") {
  const auto result =
      simulate_jobs({.jobs = 1, .workers = 3, .liars = 3, .lie_rate = 1, .redundancy = 3});
  CHECK(result.wrong == 1);
  CHECK(result.first_problem.starts_with("job 0: the sum is "));
}

TEST_CASE("one liar among four workers spoils some jobs, and the seed decides how many") {
  std::set<std::uint64_t> counts;
  for (std::uint64_t seed = 0; seed < 4; ++seed) {
    CAPTURE(seed);
    const auto result =
        simulate_jobs({.jobs = 10, .workers = 4, .liars = 1, .lie_rate = 1, .seed = seed});
    CHECK(result.shards > 10);
    CHECK(result.lies < result.executions / 2);
    counts.insert(result.wrong);
  }
  CHECK(counts.size() > 1);
}

TEST_CASE("two liars among ten workers are outvoted in most jobs at redundancy 3") {
  const auto result = simulate_jobs({.jobs = 20, .liars = 2, .lie_rate = 1, .redundancy = 3});
  CHECK(result.right > result.wrong);
}

TEST_CASE("a liar is not always the first to get work") {
  std::set<std::uint64_t> counts;
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    counts.insert(
        simulate_jobs(
            {.jobs = 1, .workers = 2, .liars = 1, .lie_rate = 1, .input_bytes = 8, .seed = seed})
            .wrong);
  }
  CHECK(counts == std::set<std::uint64_t>{0, 1});
}

TEST_CASE("inputs that travel as content arrive under loss and crashes") {
  all_right({.jobs = 20, .input_bytes = 300'000, .loss = 0.05, .crashes = 3, .restarts = 1});
}

TEST_CASE("32 MiB of input at 1 Mbit/s run once, in at most 1.05 times the time of their bits") {
  const auto result =
      all_right({.jobs = 1, .workers = 2, .input_bytes = 32 << 20, .bits_per_second = 1'000'000});
  const auto bits_alone = (32 << 20) * 8us;
  CHECK(result.executions == 1);
  CHECK(result.time > bits_alone);
  CHECK(result.time < bits_alone * 1.05);
}

TEST_CASE("10,000 jobs are right and count once, with the same trace for the same seed" *
          doctest::test_suite("soak")) {
  const auto result = all_right(hostile(10'000, 1));
  CHECK(result.lies > 0);
  CHECK(all_right(hostile(10'000, 1)).trace == result.trace);
}
