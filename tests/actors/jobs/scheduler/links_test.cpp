#include "actors/jobs/scheduler/links.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a lost assignment is sent again, and one that is on its way is not") {
  join("a");
  workers["a"].deaf = true;
  submit("job");
  workers["a"].deaf = false;
  report("a");
  CHECK(holds("a") == 0);
  pass(2s);
  REQUIRE(workers["a"].status_wanted);
  report("a");
  CHECK(holds("a") == 1);
  report("a");
  CHECK(workers["a"].received == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture, "a lost result is asked for, and a stored one is released") {
  join("a");
  submit("job");
  const auto id = head("a");
  workers["a"].find(id)->progress = shard_progress::finished;
  report("a");
  CHECK(workers["a"].results_wanted == std::vector{id});
  send_result("a", answer_for(id));
  report("a");
  CHECK(workers["a"].status.held.empty());
}

TEST_CASE_FIXTURE(scheduler_fixture, "a lost cancellation is repeated") {
  join("a");
  submit("job");
  start("a");
  workers["a"].deaf = true;
  step(job_event::cancelled{"job"});
  workers["a"].deaf = false;
  report("a");
  CHECK(holds("a") == 0);
  CHECK(outcome("job") == "cancelled");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that reconnects within the grace period loses nothing") {
  join("a");
  submit("job");
  start("a");
  join("b");
  for (int turn = 0; turn < 20; ++turn) {
    close("a");
    pass(2999ms);
    reconnect("a");
  }
  CHECK(workers["b"].received == 0);
  CHECK(workers["a"].received == 1);
  close("a");
  pass(3s);
  CHECK(holds("b") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture, "the end of an old link does not disturb the new one") {
  join("a");
  const auto old = workers["a"].link;
  reconnect("a");
  CHECK(step(job_event::status_received{old, session_of("a").worker, workers["a"].status}) ==
        event_outcome::unused);
  CHECK(step(job_event::link_closed{old}) == event_outcome::unused);
  submit("job");
  CHECK(holds("a") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that was taken for lost goes on with the shard that it still runs") {
  join("a");
  submit("job");
  start("a");
  close("a");
  pass(1h);
  CHECK(stored(assignment_state::lost) == 1);
  reconnect("a");
  CHECK(stored(assignment_state::lost) == 0);
  pass(25h);
  finish("a");
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture, "a transfer has no deadline while the link is up") {
  join("a");
  submit("job", {.items = 1, .item_bytes = 32 << 20});
  start("a");
  join("b");
  pass(10h);
  CHECK(holds("b") == 0);
  CHECK(finish("a") == event_outcome::accepted);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that stops cleanly gives its shards back without a loss") {
  join("a/1");
  submit("running");
  submit("queued");
  start("a/1");
  join("a/2");
  workers["a/1"].status.credit = 0;
  workers["a/1"].status.held.clear();
  report("a/1");
  CHECK(holds("a/2") == 2);
  CHECK(stored(assignment_state::lost) + stored(assignment_state::started) == 0);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "after a restart a started shard stays with its worker for 16 s") {
  join("a");
  submit("job");
  start("a");
  restart();
  join("b");
  pass(15'999ms);
  CHECK(holds("b") == 0);
  SUBCASE("it comes back") {
    reconnect("a");
    pass(1min);
    CHECK(holds("b") == 0);
    CHECK(workers["a"].received == 1);
  }
  SUBCASE("it does not") {
    pass(1ms);
    CHECK(holds("b") == 1);
  }
}

TEST_CASE_FIXTURE(
    scheduler_fixture,
    "a shard of a split that was never stored is not taken for one of the new split") {
  join("a");
  join("b");
  submit("job", {.items = 10});
  store.open.begin()->second.shards.clear();
  restart();
  reconnect("a");
  CHECK(workers["a"].unfinished() == std::vector<shard_id>{{"job", 0, 0, 10}});
  CHECK(send_result("a", answer_for({"job", 0, 0, 5})) == event_outcome::unused);
}
