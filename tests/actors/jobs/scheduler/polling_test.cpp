#include "actors/jobs/scheduler/polling.hpp"

#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a polling worker has its share although no request of it is open") {
  busy("large", "", 3000);
  busy("small", "", 1000);
  submit("job", {.items = 200});
  CHECK(poll("large")->order.id.items == 150);
  CHECK(poll("small")->order.id.items == 50);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "an open request gets one shard, and a repeated request the same") {
  step(job_event::poll_received{session_of("a"), {}});
  submit("first");
  submit("second");
  const auto id = take_polled("a")->order.id;
  CHECK(id.job == "first");
  CHECK(poll("a")->order.id == id);
  send_result("a", answer_for(id));
  CHECK(poll("a")->order.id.job == "second");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a silent polling worker's shard moves within 18 s and never back") {
  submit("job");
  const auto id = poll("a")->order.id;
  for (int second = 1; second <= 16; ++second) {
    pass(1s);
    CHECK(poll("b").has_value() == (second == 16));
  }
  step(job_event::poll_connection_closed{session_of("b")});
  pass(3s);
  CHECK_FALSE(poll("a"));
  CHECK(send_result("a", answer_for(id)) == event_outcome::accepted);
  CHECK(send_result("a", answer_for(id)) == event_outcome::unused);
  CHECK(send_result("b", answer_for(id)) == event_outcome::unused);
  CHECK(outcome("job") == "completed");
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a proxy that closes every connection costs a busy worker nothing") {
  submit("job");
  poll("a");
  for (int second = 0; second < 60; ++second) {
    step(job_event::poll_connection_closed{session_of("a")});
    pass(1s);
    CHECK_FALSE(poll("b"));
    CHECK(busy("a", "job"));
  }
  step(job_event::cancelled{"job"});
  CHECK_FALSE(busy("a", "job"));
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "32 MiB in and 4 MiB out in base64 at 1 Mbit/s lose no shard") {
  const auto at_one_megabit = [](std::int64_t bytes) { return bytes * 4 / 3 * 8us; };
  submit("job", {.items = 1, .item_bytes = 32 << 20, .content_bytes = 1 << 20});
  const auto claimed = *poll("a");
  CHECK(claimed.transfer_time > at_one_megabit(33 << 20));
  step(job_event::poll_connection_closed{session_of("a")});
  pass(at_one_megabit(33 << 20));
  CHECK(stored(assignment_state::lost) == 0);
  CHECK(busy("a", "job"));
  pass(at_one_megabit(4 << 20));
  CHECK(stored(assignment_state::lost) == 0);
  pass(2min);
  CHECK(stored(assignment_state::lost) == 1);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a polling worker keeps its shard over a restart, and over a long silence") {
  submit("job");
  const auto id = poll("a")->order.id;
  restart();
  CHECK(busy("a", "job"));
  pass(1min);
  CHECK(stored(assignment_state::lost) == 1);
  SUBCASE("unless another process with its key comes first, which starts it again") {
    CHECK_FALSE(busy("a/2", "job"));
    CHECK_FALSE(busy("a", "job"));
    CHECK(poll("a/2")->order.id == id);
  }
  SUBCASE("and goes on with it") {
    CHECK(busy("a", "job"));
  }
  CHECK(stored(assignment_state::lost) == 0);
  CHECK(send_result("a", answer_for(id)) == event_outcome::accepted);
}
