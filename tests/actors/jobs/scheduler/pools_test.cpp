#include "actors/jobs/scheduler/pools.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture, "a job goes only to workers that have all that it needs") {
  join("plain");
  join("gpu", {"gpu"});
  submit("before", {.items = 9, .needs = {"gpu", "big", "gpu"}});
  join("both", {"x", "gpu", "big"});
  submit("after", {.items = 9, .needs = {"x"}});
  pass(1min);
  CHECK(holds("plain") + holds("gpu") == 0);
  CHECK(workers["both"].unfinished() ==
        std::vector<shard_id>{{"before", 0, 0, 9}, {"after", 0, 0, 9}});
}

TEST_CASE_FIXTURE(scheduler_fixture, "a specialist gets only jobs that need its capabilities") {
  join("a", {"gpu", actors::specialist_capability});
  CHECK(scheduler.counts().workers == 1);
  submit("plain", {.items = 1});
  submit("other", {.items = 1, .needs = {"fpga"}});
  submit("own", {.items = 1, .needs = {"gpu"}});
  finish("a");
  pass(1min);
  CHECK(outcome("own") == "completed");
  CHECK(holds("a") == 0);
  CHECK(waits_for("plain") == "no_workers");
  CHECK(waits_for("other") == "missing_capability");
  workers["a"].status.telemetry.capabilities.clear();
  report("a");
  CHECK(holds("a") == 1);
  CHECK(scheduler.counts().workers == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that drops a capability gives back the shards that need it") {
  join("a", {"gpu"});
  submit("job", {.items = 1, .needs = {"gpu"}});
  workers["a"].status.telemetry.capabilities.clear();
  report("a");
  CHECK(holds("a") == 0);
  CHECK(waits_for("job") == "missing_capability");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "needs that were unused for a while find their workers again") {
  join("a", {"gpu"});
  for (const char* id : {"first", "second"}) {
    submit(id, {.items = 1, .needs = {"gpu"}});
    finish("a");
    CHECK(outcome(id) == "completed");
    pass(1min);
    CHECK_FALSE(scheduler.next_deadline());
  }
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "the least loaded worker gets the next job, and of equals the heaviest") {
  join("light", {}, 1);
  join("heavy", {}, 2);
  for (const char* id : {"1", "2", "3"}) submit(id);
  CHECK(head("heavy").job == "1");
  CHECK(head("light").job == "2");
  CHECK(holds("heavy") == 2);
}
