#include "actors/jobs/scheduler/interface/reasons.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace starling::actors;
using namespace std::chrono_literals;

TEST_CASE("each failure has a name that is read back, and a sentence of its own") {
  std::set<std::string> sentences;
  for (int i = 0; i <= static_cast<int>(job_failure_kind::expired); ++i) {
    const auto kind = static_cast<job_failure_kind>(i);
    CHECK(job_failure_named(to_string(kind)) == kind);
    CHECK(sentences.insert(shard_failure(kind, 3).message).second);
  }
  CHECK_FALSE(job_failure_named("ok 00"));
  CHECK(shard_failure(job_failure_kind::out_of_time, 3).message ==
        "shard 3 exceeded the job's time limit");
}

TEST_CASE("the phases of a job have the names of the REST interface") {
  CHECK(to_string(job_phase::awaiting_telemetry) == "awaiting_telemetry");
  CHECK(job_phase_named("cancelled") == job_phase::cancelled);
  CHECK_FALSE(job_phase_named("done"));
}

TEST_CASE("a wait mentions the workers that are connected but not trusted") {
  CHECK(wait_sentence({.excluded = 2}) ==
        "no trusted worker is connected (2 workers excluded for wrong results)");
}

TEST_CASE("an expiry states its time exactly") {
  CHECK(expiry_failure(90min, {}).message ==
        "the job expired after waiting 90 minutes: no worker is connected");
  CHECK(expiry_failure(1500ms, {}).message.find("1500 milliseconds") != std::string::npos);
}
