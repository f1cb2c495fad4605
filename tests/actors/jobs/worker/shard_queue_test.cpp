#include "actors/jobs/worker/shard_queue.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/worker/assignments.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::worker_testing;

namespace {

struct queue_fixture {
  shard_queue queue{true};
  worker_effects out;
  std::vector<computed_shard> ended;
  const job with_module{.wasm = "module"};

  queue_fixture() { queue.fetch_from(session_id{1}, out); }

  /// All effects since the last call.
  worker_effects advance() {
    ended = queue.advance(out);
    return std::exchange(out, {});
  }
  void arrive(std::string_view bytes) { queue.on_content({id_of(bytes), shared(bytes)}); }
  void fail(std::string_view bytes, content_error error) {
    queue.on_content({id_of(bytes), error, "the reason"}, out);
  }
};

}  // namespace

TEST_CASE_FIXTURE(queue_fixture, "shards that have their content go to the sandbox together") {
  queue.add(assignment(0, "a"));
  queue.add(assignment(1, "b"));
  const auto runs = all<start_run>(advance());
  REQUIRE(runs.size() == 2);
  CHECK(text_of(runs[1].work.input) == "b");
  CHECK(runs[0].work.task == runs[1].work.task);
  queue.on_run_finished({runs[0].run, {{task_status::ok, "A"}}});
  CHECK(advance().empty());
  CHECK(ended.at(0).outcome.result.output == "A");
  CHECK((*queue.first() == shard(1)));
}

TEST_CASE_FIXTURE(queue_fixture, "only the first shard fetches, and a module is fetched once") {
  for (const std::uint32_t number : {0U, 1U}) {
    auto large = assignment(number, "", with_module);
    large.input = {1, {}, sha256(std::to_string(number))};
    queue.add(large);
  }
  queue.add(assignment(2, "inline", with_module));
  CHECK(all<fetch_content>(advance()).size() == 2);
  arrive("module");
  CHECK(advance().empty());
  arrive("0");
  const auto effects = advance();
  REQUIRE(effects.size() == 1);
  const auto run = all<start_run>(effects).at(0);
  CHECK(text_of(run.work.input) == "0");
  CHECK(text_of(run.work.content.at(sha256("module"))) == "module");
  queue.on_run_finished({run.run, {}});
  const auto fetches = all<fetch_content>(advance());
  REQUIRE(fetches.size() == 1);
  CHECK((fetches[0].id == id_of("1")));
  arrive("1");
  CHECK(all<start_run>(advance()).size() == 2);
}

TEST_CASE_FIXTURE(queue_fixture, "a command's many files are fetched a few at a time") {
  job command{.command = {"run"}};
  std::map<messages::content_id, std::string> files;
  for (int i = 0; i < 40; ++i) {
    command.files[std::to_string(i)] = sha256(std::to_string(i));
    files[id_of(std::to_string(i))] = std::to_string(i);
  }
  queue.add(assignment(0, "", command));
  auto effects = advance();
  for (const std::size_t expected : {16U, 16U, 8U}) {
    const auto fetches = all<fetch_content>(effects);
    CHECK(fetches.size() == expected);
    for (const auto& fetch : fetches) arrive(files.at(fetch.id));
    effects = advance();
  }
  CHECK(all<start_run>(effects).at(0).work.content.size() == 40);
}

TEST_CASE_FIXTURE(queue_fixture, "missing content fails its shard with the reason, and no other") {
  queue.add(assignment(0, "a", with_module));
  queue.add(assignment(1));
  advance();
  fail("module", content_error::not_found);
  CHECK(all<start_run>(advance()).size() == 1);
  CHECK(ended.at(0).outcome.result.status == task_status::failed);
  CHECK(ended.at(0).outcome.result.output.ends_with(sha256("module") + ": the reason"));
}

TEST_CASE_FIXTURE(queue_fixture, "a stalled fetch is repeated, but not for ever") {
  queue.add(assignment(0, "a", with_module));
  for (int stall = 0; stall < shard_queue::stalls_max; ++stall) {
    CHECK(all<fetch_content>(advance()).size() == 1);
    fail("module", content_error::stalled);
  }
  CHECK(advance().empty());
  CHECK(ended.size() == 1);
}

TEST_CASE_FIXTURE(queue_fixture, "a fetch that fails without a connection waits for the next one") {
  queue.add(assignment(0, "a", with_module));
  advance();
  queue.fetch_from(std::nullopt, out);
  fail("module", content_error::not_found);
  CHECK(advance().empty());
  CHECK(ended.empty());
  queue.fetch_from(session_id{2}, out);
  CHECK((all<fetch_content>(advance()).at(0).from == session_id{2}));
}

TEST_CASE_FIXTURE(queue_fixture,
                  "removing a shard cancels its fetch or run, and ignores late news") {
  queue.add(assignment(0, "a", with_module));
  queue.add(assignment(1));
  advance();
  queue.remove(shard(0), out);
  arrive("module");
  const auto effects = advance();
  CHECK(all<cancel_fetch>(effects).size() == 1);
  const auto run = all<start_run>(effects).at(0).run;
  queue.remove(shard(1), out);
  queue.add(assignment(1));
  CHECK((all<cancel_run>(advance()).at(0).run == run));
  queue.on_run_finished({run, {}});
  advance();
  CHECK(ended.empty());
  CHECK(queue.holds(shard(1)));
}

TEST_CASE_FIXTURE(queue_fixture, "a restarted sandbox gets the runs that its predecessor lost") {
  queue.add(assignment(0, "a"));
  queue.add(assignment(1, "b"));
  queue.on_run_finished({all<start_run>(advance()).at(0).run, {{task_status::failed}}});
  queue.on_sandbox_restarted();
  const auto runs = all<start_run>(advance());
  REQUIRE(runs.size() == 1);
  CHECK(text_of(runs[0].work.input) == "b");
}
