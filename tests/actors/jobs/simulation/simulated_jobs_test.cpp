#include "actors/jobs/simulation/simulated_jobs.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/format/job_json.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

shard_work work_of(const job& what) {
  return {std::make_shared<job>(what),
          messages::shared_bytes(std::as_bytes(std::span(what.input)))};
}

}  // namespace

TEST_CASE("a simulated shard is the sum of its items, or the hash of its input") {
  CHECK(sum_in(simulated_outcome(work_of(job().dataset(std::vector{1, 20, 300}))).result.output) ==
        321);
  const auto large = simulated_job({.input_bytes = 1000}, 0);
  CHECK(large.input.size() == 1000);
  CHECK(simulated_outcome(work_of(large)).result.output == sha256(large.input));
}

TEST_CASE("liars agree on which shards to falsify and how, at about their rate") {
  int lies = 0;
  for (std::uint64_t index = 0; index < 1000; ++index) {
    const auto work = work_of(simulated_job({}, index));
    const auto honest = simulated_outcome(work);
    auto first = honest;
    auto second = honest;
    const bool lied = falsify(first, work, 0.1);
    falsify(second, work, 0.1);
    REQUIRE(first.result.output == second.result.output);
    REQUIRE((first.result.output != honest.result.output) == lied);
    lies += lied ? 1 : 0;
  }
  CHECK(std::abs(lies - 100) < 48);  // Five standard deviations of the binomial distribution.
}

TEST_CASE("a status without a seal is not a right result") {
  CHECK_FALSE(simulated_result_problem(simulated_job({}, 0), {{"status", "completed"}}).empty());
}
