#include "actors/jobs/scheduler/sessions.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture, "a shard that kills eight workers is given up") {
  submit("job");
  for (std::string name = "a"; name < "i"; ++name[0]) {
    CHECK(outcome("job") == "open");
    join(name);
    start(name);
    close(name);
    pass(3s);
  }
  CHECK(outcome("job") == "workers_lost");
}

TEST_CASE_FIXTURE(scheduler_fixture, "a shard that was not started moves at once, and is no loss") {
  submit("job");
  for (int turn = 0; turn < 20; ++turn) {
    const auto name = "a/" + std::to_string(turn);
    join(name);
    REQUIRE(holds(name) == 1);
    close(name);
  }
  pass(1min);
  CHECK(stored(assignment_state::lost) == 0);
  CHECK(outcome("job") == "open");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a lost shard goes to another key first, and its late result still counts") {
  join("a/1");
  submit("job");
  const auto id = start("a/1");
  close("a/1");
  join("a/2");
  join("b");
  pass(3s);
  CHECK(holds("a/2") == 0);
  CHECK(holds("b") == 1);
  CHECK(send_result("a/1", answer_for(id)) == event_outcome::accepted);
  CHECK(send_result("b", answer_for(id)) == event_outcome::unused);
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "without another key, a lost shard goes to another process with the same") {
  join("a/1");
  submit("job");
  start("a/1");
  close("a/1");
  SUBCASE("that is already there") {
    join("a/2");
    pass(3s);
  }
  SUBCASE("that comes after a restart of the server") {
    pass(3s);
    restart();
    join("a/2");
  }
  SUBCASE("after one that left without starting it") {
    pass(3s);
    join("a/3");
    close("a/3");
    join("a/2");
  }
  CHECK(finish("a/2") == event_outcome::accepted);
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a shard never goes back to the process that has just lost it") {
  join("a/1");
  submit("job");
  step(job_event::result_rejected{workers.at("a/1").link, start("a/1")});
  CHECK(holds("a/1") == 0);
  CHECK(waits_for("job") == "shard_lost");
  join("a/2");
  CHECK(holds("a/2") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture, "a key that retries a lost shard still has one vote") {
  join("a/1");
  join("b");
  submit_redundant("job", 2);
  const auto id = start("a/1");
  close("a/1");
  pass(3s);
  join("a/2");
  CHECK(finish("a/2") == event_outcome::accepted);
  CHECK(send_result("a/1", answer_for(id)) == event_outcome::unused);
  CHECK(outcome("job") == "open");
  finish("b");
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture, "a shard that kills eight processes of one key is given up") {
  submit("job");
  for (int turn = 0; turn < 8; ++turn) {
    CHECK(outcome("job") == "open");
    const auto name = "a/" + std::to_string(turn);
    join(name);
    start(name);
    close(name);
    pass(3s);
  }
  CHECK(outcome("job") == "workers_lost");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a banned worker loses its shards at once, and is not heard until the ban ends") {
  join("a");
  submit("job");
  const auto id = start("a");
  join("b");
  step(job_event::ban_changed{session_of("a").worker, true});
  CHECK(head("b") == id);
  CHECK(send_result("a", answer_for(id)) == event_outcome::banned);
  CHECK(join("a/2") == event_outcome::banned);
  CHECK(scheduler.counts().workers == 1);
  step(job_event::ban_changed{session_of("a").worker, false});
  CHECK(join("a/2") == event_outcome::accepted);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "workers beyond the limit and impossible telemetry are rejected") {
  options.sessions_max = 2;
  restart();
  CHECK(join("negative", {}, -1) == event_outcome::invalid_telemetry);
  join("a");
  join("b");
  CHECK(join("c") == event_outcome::too_many_workers);
  CHECK(report("a") == event_outcome::accepted);
  close("a");
  CHECK(reconnect("c") == event_outcome::accepted);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that is gone is forgotten after five minutes, unless it has lied") {
  for (const char* name : {"a", "b", "liar"}) join(name);
  submit_redundant("job", 3);
  finish("a");
  finish("b");
  finish("liar", "evil");
  close("a");
  close("liar");
  pass(5min - 1ms);
  CHECK(scheduler.workers().size() == 3);
  pass(1ms);
  const auto left = scheduler.workers();
  REQUIRE(left.size() == 2);
  CHECK(left[0].record.telemetry.worker_name == "b");
  CHECK(left[1].record.reputation == 0.5);
  CHECK(store.workers.size() == 2);
}

TEST_CASE_FIXTURE(
    scheduler_fixture,
    "a worker keeps its results until they are stored, and gets no more than it can keep") {
  join("a");
  commits = false;
  for (int i = 0; i < 300; ++i) submit(std::to_string(i));
  while (holds("a") > 0) finish("a");
  report("a");
  CHECK(workers["a"].status.held.size() == store.finished.size());
  CHECK(workers["a"].status.held.size() <= messages::job_list_max);
  step(job_event::changes_stored{changes});
  CHECK(holds("a") == 2);
  CHECK(workers["a"].status.held.size() == 2);
}
