#include "actors/jobs/scheduler/results.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a result counts once, and only from a worker that was sent the shard") {
  join("a", {}, 10, 1);
  submit("job", {.items = 1});
  submit("unsent");
  join("b");
  const auto id = head("a");
  CHECK(send_result("b", answer_for(id)) == event_outcome::unused);
  CHECK(send_result("a", answer_for({"unsent", 0, 0, 1})) == event_outcome::unused);
  CHECK(send_result("a", answer_for({"job", 0, 0, 2})) == event_outcome::unused);
  CHECK(send_result("a", answer_for({"job", 1, 0, 1})) == event_outcome::unused);
  CHECK(scheduler.wants_result(session_of("a").worker, id));
  CHECK(finish("a") == event_outcome::accepted);
  CHECK_FALSE(scheduler.wants_result(session_of("a").worker, id));
  CHECK(send_result("a", answer_for(id)) == event_outcome::unused);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "an unsound result is rejected, and its shard goes to another worker") {
  join("a");
  submit("job");
  auto answer = answer_for(head("a"));
  SUBCASE("another task") {
    answer.task_hash = "other";
  }
  SUBCASE("a sum of five bytes") {
    answer.output = "12345";
  }
  SUBCASE("an unknown status") {
    answer.status = "fine";
  }
  SUBCASE("a status that only the server gives") {
    answer.status = "no_agreement";
  }
  SUBCASE("a long receipt") {
    answer.receipt.resize(2049);
  }
  SUBCASE("a long error") {
    answer = answer_for(head("a"), std::string((4 << 20) + 1, 'x'), "failed");
  }
  CHECK(send_result("a", answer) == event_outcome::invalid_result);
  CHECK(holds("a") == 0);
  join("b");
  finish("b");
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture, "a failed shard fails its job, and stops the others") {
  join("a");
  join("b");
  submit("job", {.items = 2});
  finish("b", "unreachable", "trapped");
  CHECK(store.finished.at("job").failure->message ==
        "shard 1 stopped because the task trapped or crashed");
  CHECK(holds("a") == 0);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "where two differ a third decides, and who differs loses half its reputation") {
  submit_redundant("job", 2);
  join("a");
  CHECK(holds("a") == 0);
  join("b");
  finish("a", "evil");
  finish("b");
  CHECK(waits_for("job") == "disagreement");
  join("c");
  finish("c");
  CHECK(store.finished_shards.at("job")[0].verdict == "ok #good");
  CHECK(reputation("a") == 0.5);
  submit("next", {.items = 103, .redundancy = 3});
  CHECK(store.open.begin()->second.shards[2].items == 21);
  for (int shard = 0; shard < 3; ++shard) {
    for (const char* name : {"a", "b", "c"}) finish(name);
  }
  CHECK(reputation("a") == doctest::Approx(0.53));
  CHECK(reputation("b") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "without a majority among 2 K + 1 results a job fails, and nobody is blamed") {
  submit_redundant("job", 2);
  for (const char* name : {"a", "b", "c", "d", "e"}) join(name);
  for (const char* name : {"a", "b", "c", "d", "e"}) {
    CHECK(outcome("job") == "open");
    finish(name, name);
  }
  CHECK(outcome("job") == "no_agreement");
  CHECK(reputation("a") == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a worker that is outvoted three times gets no work, also after a restart") {
  for (const char* name : {"a", "b", "liar"}) join(name);
  for (const char* id : {"1", "2", "3", "4"}) submit_redundant(id, 3);
  for (int turn = 0; turn < 3; ++turn) {
    finish("liar", "evil");
    finish("a");
    finish("b");
  }
  CHECK(holds("liar") == 0);
  restart();
  for (const char* name : {"a", "b", "liar"}) reconnect(name);
  CHECK(holds("liar") == 0);
  CHECK(scheduler.workers().front().excluded);
  CHECK(*scheduler.why_waiting("4") == job_wait{job_wait_kind::too_few_workers, {}, 3, 2, 1});
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "being slower or faster than the majority costs no reputation") {
  for (const char* name : {"a", "b", "c"}) join(name);
  for (const char* middle : {"ok", "out_of_time"}) {
    submit_redundant(middle, 3);
    finish("a");
    finish("b", "good", middle);
    finish("c", "", "out_of_time");
  }
  CHECK(outcome("ok") == "completed");
  CHECK(outcome("out_of_time") == "out_of_time");
  CHECK(reputation("a") + reputation("c") == 2);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "outputs of 32 MiB complete a job and one byte more fails it, across a restart") {
  for (int i = 0; i < 9; ++i) join(std::to_string(i));
  for (const std::string last : {"", "x"}) {
    submit("job" + last, {.items = 9});
    for (int i = 0; i < 8; ++i) finish(std::to_string(i), std::string(4 << 20, 'x'));
    start("8");
    restart();
    for (int i = 0; i < 9; ++i) reconnect(std::to_string(i));
    finish("8", last);
  }
  CHECK(outcome("job") == "completed");
  CHECK(outcome("jobx") == "outputs_too_large");
}
