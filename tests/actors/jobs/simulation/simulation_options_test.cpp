#include "actors/jobs/simulation/simulation_options.hpp"

#include <doctest/doctest.h>

#include <limits>

using namespace starling::actors;

TEST_CASE("simulation options out of range are rejected with what is accepted") {
  const auto problem = [](const job_simulation_options& options) { return check_options(options); };
  CHECK(problem({}).empty());
  CHECK(problem({.jobs = 0}) == "jobs must be from 1 to 1000000");
  CHECK(problem({.workers = 1001}) == "workers must be from 1 to 1000");
  CHECK(problem({.liars = 11}) == "liars must not exceed the number of workers, 10");
  CHECK(problem({.workers = 2, .redundancy = 3}) ==
        "redundancy must not exceed the number of workers, 2");
  CHECK(problem({.loss = std::numeric_limits<double>::quiet_NaN()}) ==
        "loss must be from 0 to 0.5");
  CHECK(problem({.lie_rate = 2}) == "the lie rate must be from 0 to 1");
  CHECK(problem({.input_bytes = (32 << 20) + 1}) == "the input exceeds 32 MiB");
  CHECK(problem({.bits_per_second = 1}).starts_with("the bandwidth must be at least 100000"));
}
