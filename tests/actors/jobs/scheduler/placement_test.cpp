#include "actors/jobs/scheduler/placement.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a job is split by the weight of the workers that can take it") {
  join("large", {}, 3000);
  join("small", {}, 1000);
  submit("job", {.items = 200, .item_bytes = 4});
  CHECK(head("large") == shard_id{"job", 0, 0, 150});
  CHECK(head("small") == shard_id{"job", 1, 150, 50});
  finish("large");
  CHECK(outcome("job") == "open");
  finish("small");
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "one worker gets shards of bounded size, and a later one takes some") {
  join("early");
  submit("job", {.items = 3000});
  CHECK(store.open.begin()->second.shards.size() == 12);
  CHECK(head("early") == shard_id{"job", 0, 0, 250});
  start("early");
  join("late");
  pass(1s);
  CHECK(head("late").items == 250);
}

TEST_CASE_FIXTURE(scheduler_fixture, "a large job of uneven workers has at most 256 shards") {
  for (unsigned i = 0; i < 230; ++i) join(std::to_string(i), {}, i % 9 == 0 ? 90'000 : 1000);
  submit("job", {.items = 1'000'000});
  CHECK(store.open.begin()->second.shards.size() <= 256);
}

TEST_CASE_FIXTURE(scheduler_fixture, "at most 256 workers take part in a job") {
  for (int i = 0; i < 300; ++i) join(std::to_string(i));
  submit("job", {.items = 1000});
  CHECK(store.open.begin()->second.shards.size() == 256);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker gets no more than its credit, the oldest job first") {
  join("a");
  for (const char* id : {"1", "2", "3", "4"}) submit(id);
  for (const char* id : {"1", "2", "3"}) {
    CHECK(holds("a") == 2);
    CHECK(head("a").job == id);
    finish("a");
  }
  CHECK(holds("a") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "an idle worker takes a shard that has waited behind a long one for a second") {
  join("a");
  submit("long");
  start("a");
  submit("short");
  join("b");
  pass(999ms);
  CHECK(holds("b") == 0);
  pass(1ms);
  CHECK(head("b").job == "short");
  CHECK(holds("a") == 1);
  finish("b");
  pass(1h);
  CHECK(holds("b") == 0);
  CHECK(head("a").job == "long");
}

TEST_CASE_FIXTURE(scheduler_fixture, "of five idle workers one takes an overdue shard") {
  join("slow");
  submit("job");
  pass(2s);
  std::size_t taken = 0;
  for (const char* name : {"a", "b", "c", "d", "e"}) {
    join(name);
    taken += holds(name);
  }
  CHECK(taken == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a silent worker that was robbed gets no work until it speaks") {
  join("frozen");
  submit("first");
  join("b");
  pass(1s);
  start("b");
  CHECK(workers["frozen"].status_wanted);
  submit("second");
  pass(5s);
  CHECK(holds("frozen") == 0);
  report("frozen");
  CHECK(head("frozen").job == "second");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "each theft doubles the time that the next worker has to start") {
  join("a/1");
  submit("job");
  join("a/2");
  pass(1s);
  REQUIRE(holds("a/2") == 1);
  report("a/1");
  pass(1999ms);
  CHECK(holds("a/2") == 1);
  pass(1ms);
  CHECK(holds("a/1") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "processes with one key share a job, and never count twice toward redundancy") {
  join("a/1");
  join("a/2");
  submit("shared", {.items = 2});
  finish("a/1");
  finish("a/2");
  CHECK(outcome("shared") == "completed");
  submit_redundant("checked", 2);
  CHECK(waits_for("checked") == "too_few_workers");
  join("b");
  finish("a/1");
  pass(1min);
  CHECK(holds("a/1") + holds("a/2") == 0);
  CHECK(send_result("a/2", answer_for(head("b"))) == event_outcome::unused);
  finish("b");
  CHECK(outcome("checked") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "beyond the backlog, jobs are split only when a worker has room") {
  options.backlog_max = 3;
  restart();
  join("a");
  for (int i = 0; i < 6; ++i) submit(std::to_string(i));
  CHECK(scheduler.counts().jobs_unsplit == 3);
  CHECK(waits_for("5") == "workers_busy");
  join("b");
  CHECK(head("b").job == "3");
  pass(25h);
  while (holds("a") + holds("b") > 0) finish(holds("a") > 0 ? "a" : "b");
  for (int i = 0; i < 6; ++i) CHECK(outcome(std::to_string(i)) == "completed");
}
