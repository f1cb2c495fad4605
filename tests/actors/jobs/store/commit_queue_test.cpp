#include "actors/jobs/store/commit_queue.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;
using namespace std::chrono_literals;

namespace {

struct queue_of_writes : store_in_a_folder {
  /// A write that stores `name`, or throws while `name` is in `broken`.
  store_write putting(const std::string& name, std::int64_t order_key = 0) {
    const auto apply = [this, name] {
      ++applied;
      store.content().put(name, "bytes", content_lifetime::cached, 0);
      if (broken.contains(name)) throw job_error(job_fault::failed, "broken");
    };
    return {.order_key = order_key, .apply = apply, .committed = [this, name] { trace += name; }};
  }
  store_write request(const std::string& name) {
    auto write = putting(name);
    write.failed = [this](const job_error& error) {
      trace += '(' + std::string(to_string(error.fault)) + ')';
    };
    return write;
  }

  commit_queue queue{store};
  messages::time_point start{};
  std::set<std::string> broken;
  std::string trace;
  int applied = 0;
};

}  // namespace

TEST_CASE_FIXTURE(queue_of_writes,
                  "a write that is not urgent waits for the next commit, or 20 ms") {
  auto lazy = putting("a");
  lazy.is_urgent = false;
  queue.push(lazy, start);
  CHECK(queue.next_deadline() == start + 20ms);
  queue.push(putting("b"), start + 1ms);
  CHECK(queue.next_deadline() == start + 1ms);
  CHECK(trace.empty());
  queue.commit(start + 1ms);
  CHECK(trace == "ab");
  CHECK(applied == 2);
  CHECK_FALSE(queue.next_deadline());
}

TEST_CASE_FIXTURE(queue_of_writes, "an admission does not take along writes that are not due") {
  auto lazy = putting("a");
  lazy.is_urgent = false;
  auto admission = request("b");
  admission.kind = write_kind::admission;
  queue.push(lazy, start);
  queue.push(admission, start + 1ms);

  SUBCASE("they keep their deadline") {
    queue.commit_due(start + 1ms);
    CHECK(trace == "b");
    CHECK_FALSE(store.content().contains("a"));
    CHECK(queue.next_deadline() == start + 20ms);
    queue.commit_due(start + 20ms);
    CHECK(trace == "ba");
  }
  SUBCASE("unless they are hurried") {
    queue.hurry(start + 1ms);
    queue.commit_due(start + 1ms);
    CHECK(trace == "ab");
  }
  SUBCASE("unless it fails alone") {
    broken = {"b"};
    queue.commit_due(start + 1ms);
    CHECK(trace == "a(failed)");
  }
  CHECK_FALSE(queue.next_deadline());
}

TEST_CASE_FIXTURE(queue_of_writes, "a request that fails spoils no other in its group") {
  broken = {"b"};
  for (const char* name : {"a", "b", "c"}) queue.push(request(name), start);
  queue.commit(start);
  CHECK(trace == "a(failed)c");
  CHECK(store.content().contains("a"));
  CHECK_FALSE(store.content().contains("b"));
  CHECK_FALSE(queue.problem());
}

TEST_CASE_FIXTURE(queue_of_writes,
                  "a write that must succeed is retried, and holds up only those with its key") {
  broken = {"a"};
  queue.push(putting("a", 1), start);
  queue.push(putting("b", 1), start);
  queue.push(putting("c", 2), start);
  queue.commit(start);
  CHECK(trace == "c");
  CHECK(queue.problem());
  CHECK(queue.is_held_up(1));
  CHECK_FALSE(queue.is_held_up(2));
  CHECK_FALSE(store.content().contains("b"));
  broken.clear();
  queue.commit(queue.next_deadline().value());
  CHECK(trace == "cab");
  CHECK_FALSE(queue.problem());
}

TEST_CASE_FIXTURE(queue_of_writes, "a request waits one second for another program's lock") {
  std::optional<outside_writer> other(file);
  queue.push(request("a"), start);
  queue.push(putting("b"), start);
  queue.push(request("c"), start + 500ms);
  queue.commit(start + 999ms);
  CHECK(trace.empty());
  queue.commit(start + 1s);
  CHECK(trace == "(busy)");
  other.reset();
  queue.commit(start + 1100ms);
  CHECK(trace == "(busy)bc");
}
