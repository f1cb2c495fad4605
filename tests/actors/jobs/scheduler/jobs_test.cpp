#include "actors/jobs/scheduler/jobs.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture, "a job without items is completed at once") {
  submit("job", {});
  CHECK(outcome("job") == "completed");
  CHECK(scheduler.find_job("job") == nullptr);
}

TEST_CASE_FIXTURE(scheduler_fixture, "each wait has its reason") {
  submit("job", {.items = 1, .redundancy = 2, .needs = {"big", "gpu"}});
  const auto sentence = [&] { return wait_sentence(*scheduler.why_waiting("job")); };
  CHECK(sentence() == "no worker is connected");
  join("a", {"big"});
  CHECK(sentence() == "no connected worker has the capability 'gpu'");
  join("b", {"gpu"});
  CHECK(sentence() == "no connected worker has all of the capabilities 'big', 'gpu'");
  join("c", {"big", "gpu"});
  CHECK(sentence() ==
        "redundancy 2 needs 2 workers with different keys, and 1 that can take the job is "
        "connected");
  join("d", {"big", "gpu"});
  CHECK(waits_for("job") == "nothing");
  submit("behind", {.items = 1, .needs = {"big", "gpu"}});
  CHECK(waits_for("behind") == "workers_busy");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a job that no worker takes fails after a day, with the reason") {
  join("a");
  submit("job", {.items = 1, .needs = {"gpu"}});
  const auto before = changes;
  pass(24h - 1ms);
  CHECK(outcome("job") == "open");
  CHECK(changes - before == 99);
  pass(1ms);
  CHECK(store.finished.at("job").failure->message ==
        "the job expired after waiting 1 day: no connected worker has the capability 'gpu'");
}

TEST_CASE_FIXTURE(scheduler_fixture, "only waiting under a running server counts") {
  submit("job");
  pass(12h);
  now += 1000h;
  restart();
  pass(12h - 1ms);
  CHECK(outcome("job") == "open");
  pass(1ms);
  CHECK(outcome("job") == "expired");
}

TEST_CASE_FIXTURE(
    scheduler_fixture,
    "a job that queues behind other work does not expire, until the workers are gone") {
  submit("long");
  submit("second");
  submit("third");
  pass(23h);
  join("a");
  start("a");
  pass(25h);
  CHECK(store.finished.empty());
  close("a");
  pass(1h);
  CHECK(outcome("third") == "expired");
  CHECK(outcome("long") == "open");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a shard that every worker has lost expires with that reason") {
  join("a/1");
  submit("job");
  step(job_event::result_rejected{workers.at("a/1").link, start("a/1")});
  pass(25h);
  CHECK(store.finished.at("job").failure->message.ends_with("needs another worker"));
}

TEST_CASE_FIXTURE(scheduler_fixture, "a job waits for ever if expiry is off") {
  options.expire_after = 0s;
  restart();
  submit("job");
  CHECK_FALSE(scheduler.next_deadline());
  CHECK(step(job_event::cancelled{"job"}) == event_outcome::accepted);
  CHECK(step(job_event::cancelled{"job"}) == event_outcome::unused);
}
