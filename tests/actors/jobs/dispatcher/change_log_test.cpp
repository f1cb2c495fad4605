#include "actors/jobs/dispatcher/change_log.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

namespace {

std::vector<messages::held_shard> finished(const messages::shard_assignment& shard) {
  return {{shard.id, messages::shard_progress::finished}};
}

}  // namespace

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a result is neither shown nor released until it is committed") {
  report(1);
  const auto id = submit();
  const auto shard = shard_of(1);
  pass(1s);
  std::optional<outside_writer> other(file);
  answer(1, result_for(shard, sum_output(5), 1));
  pass(5s);
  report(1, finished(shard));
  CHECK(inbox(1).released.empty());
  CHECK(status(id)["status"] == "partial");
  CHECK(status(id)["reason_code"] == "store_unavailable");
  CHECK(take<disconnect_session>().empty());

  SUBCASE("the lock is given up") {
    other.reset();
    pass(100ms);
  }
  SUBCASE("the server is killed") {
    other.reset();
    restart();
    report(1, finished(shard));
    REQUIRE(inbox(1).results_wanted == std::vector{shard.id});
    answer(1, result_for(shard, sum_output(5), 1));
  }
  CHECK(status(id)["total_sum"] == 5);
  CHECK(status(id)["status"] == "completed");
  report(1, finished(shard));
  CHECK(inbox(1).released.at(0) == shard.id);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a result that arrives while a cancellation waits does not undo it") {
  report(1);
  const auto id = submit();
  std::optional<outside_writer> other(file);
  const auto cancelled = ask<job_request::cancel, job_report>(id);
  answer(1, result_for(shard_of(1), sum_output(5), 1));
  other.reset();
  pass(100ms);
  CHECK(cancelled.value().status() == job_phase::cancelled);
  CHECK(status(id)["status"] == "cancelled");
  CHECK(figures().jobs["completed"] == 0);
  CHECK_FALSE(problem);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a result that does not finish its job is committed within 20 ms") {
  report(1);
  report(2);
  const auto id = submit(sum_job({1, 2}));
  answer(1, result_for(shard_of(1), sum_output(5), 1));
  pass(20ms);
  restart();
  CHECK(status(id)["total_sum"] == 5);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "the end of a job waits for another commit only until a client asks for it") {
  report(1);
  const auto id = submit();
  answer(1, result_for(shard_of(1), sum_output(5), 1));
  CHECK(database(file).number("SELECT count(finished) FROM jobs") == 0);
  CHECK(ask<job_request::status, job_report>(id, 2s).value().status() == job_phase::completed);
}
