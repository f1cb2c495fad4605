#include "actors/jobs/scheduler/assignments.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a short job of four shards takes ten changes and one message for each worker") {
  for (const char* name : {"a", "b", "c", "d"}) join(name);
  const auto before = changes;
  submit("job", {.items = 4});
  for (const char* name : {"a", "b", "c", "d"}) {
    finish(name);
    CHECK(workers[name].status.seen == 2);  // The first answered its status.
  }
  CHECK(changes - before == 10);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "orders of several events share a message, and name their part of the input") {
  join("a");
  join("b");
  for (const std::int64_t number : {1, 2}) {
    scheduler.step(job_event::submitted{{{number}, std::to_string(number), "task", 10, 8}}, now);
  }
  const auto orders = scheduler.take_effects().orders;
  REQUIRE(orders.size() == 2);
  REQUIRE(orders[1].assignments.size() == 2);
  CHECK(orders[1].assignments[0].input_offset == 40);
  CHECK(orders[1].assignments[0].input_bytes == 40);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "no order leaves for a job that has ended before the effects are taken") {
  join("a");
  scheduler.step(job_event::submitted{{{9}, "gone", "task", 2}}, now);
  scheduler.step(job_event::cancelled{"gone"}, now);
  const auto effects = scheduler.take_effects();
  CHECK(effects.orders.at(0).assignments.empty());
  submit("next", {.items = 2});
  CHECK(holds("a") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture, "a worker whose shard was stolen may still answer first") {
  join("a");
  submit("job");
  workers["a"].deaf = true;
  join("b");
  pass(1s);
  REQUIRE(holds("b") == 1);
  CHECK(finish("a") == event_outcome::accepted);
  CHECK(outcome("job") == "completed");
  CHECK(holds("b") == 0);
}
