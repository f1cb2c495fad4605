#include "actors/jobs/store/job_queries.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE_FIXTURE(store_in_a_folder,
                  "a job is found by a unique prefix, and an ambiguous one lists the candidates") {
  for (const char* id : {"ab12", "ab34", "ac56"}) submit(id);
  const auto queries = store.queries();
  CHECK(queries.find("ac").id == "ac56");
  CHECK(queries.find("ab3").id == "ab34");
  const auto error = error_of([&] { (void)queries.find("ab"); });
  CHECK(error->fault == job_fault::ambiguous);
  CHECK(std::string(error->what()) == "several jobs begin with ab: ab12, ab34");
  for (const char* id : {"", "b", "ab123", "%", "a_", "AC"})
    CHECK(fault_of([&] { (void)queries.find(id); }) == "not_found");
  for (int i = 0; i < 20; ++i) submit("f" + std::to_string(i));
  CHECK(std::string(error_of([&] { (void)queries.find("f"); })->what()).ends_with(" and more"));
}

TEST_CASE_FIXTURE(store_in_a_folder, "jobs are counted and listed by status, the newest first") {
  const auto running = submit("running", sum_job({1, 2, 3})), failed = submit("failed");
  job native{.task = "primes"};
  complete(native);
  submit("waiting", native);
  apply(job_change::split{running, {{0, 0, 2}, {1, 2, 1}}});
  apply(job_change::shard_decided{running, 0, "ok 1"});
  now += 500;
  apply(job_change::finished{failed, "failed", job_phase::failed,
                             job_failure{job_failure_kind::expired, "why"}});

  const auto all = store.queries().newest(10, std::nullopt, now + 500);
  REQUIRE(all.size() == 3);
  CHECK(all[0].kind == "primes");
  CHECK(all[1].reason.code == "expired");
  CHECK(all[1].reason.sentence == "why");
  CHECK(all[1].duration_ms == 500);
  CHECK(all[2].items_done == 2);
  CHECK(all[2].duration_ms == 1000);
  CHECK(store.queries().newest(1, job_phase::partial, now).at(0).id == "running");
  write([&] { store.jobs().erase(failed); });
  CHECK(store.queries().counts() == std::map<std::string, std::int64_t>{{"awaiting_telemetry", 1},
                                                                        {"partial", 1},
                                                                        {"completed", 0},
                                                                        {"failed", 0},
                                                                        {"cancelled", 0}});
}

TEST_CASE_FIXTURE(store_in_a_folder, "a report has only the agreed results, and each output once") {
  const auto job = submit("job", sum_job({1, 2}));
  apply(job_change::split{job, {{0, 0, 1}, {1, 1, 1}}});
  for (const std::uint32_t shard : {0, 1}) {
    for (const char worker : {'b', 'a'}) {
      apply(job_change::assignment_changed{
          job, {shard, worker_id(worker), "", assignment_state::answered, "ok 1"}, "{}", "four"});
    }
  }
  apply(job_change::shard_decided{job, 1, "ok 1"});
  const auto report = store.queries().report(store.queries().find("job"));
  REQUIRE(report.results.size() == 2);
  CHECK(report.results[0].shard == 1);
  CHECK(report.results[1].output == "four");
  CHECK(report.output_bytes() == 4);
}

TEST_CASE_FIXTURE(store_in_a_folder, "the list adds the start of a worker's text to a failure") {
  const auto job = submit("job");
  apply(job_change::split{job, {{0, 0, 1}}});
  apply(
      job_change::assignment_changed{job,
                                     {0, worker_id('a'), "", assignment_state::answered, "trapped"},
                                     "{}",
                                     std::string(1000, 'x')});
  apply(job_change::finished{job, "job", job_phase::failed,
                             job_failure{job_failure_kind::trapped, "why"}});
  CHECK(store.queries().newest(1, std::nullopt, now).at(0).reason.sentence ==
        "why: " + std::string(300, 'x'));
}
