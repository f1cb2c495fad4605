#include "actors/jobs/scheduler/scheduler.hpp"

#include "messages/types/random.hpp"
#include "tests/actors/jobs/scheduler/scheduler_fixture.hpp"

using namespace starling;
using namespace starling::scheduler_tests;

namespace {

/// Workers that act at random over links that lose messages, beside a server that restarts.
struct random_history : scheduler_fixture {
  messages::random_source random;
  std::vector<std::string> running{"a/0", "a/1", "b/2", "c/3", "d/4", "e/5", "liar/6"};
  std::size_t processes = running.size();
  std::string trace{};

  explicit random_history(std::uint64_t seed) : random(seed) {
    for (const auto& name : running) join(name, {"x"});
  }

  static std::string output_of(const std::string& name) {
    return name.starts_with("liar") ? "evil" : "good";
  }
  void repair(const std::string& name) {
    report(name);
    for (const auto& id : std::exchange(workers.at(name).results_wanted, {})) {
      if (workers.at(name).find(id) != nullptr) send_result(name, answer_for(id, output_of(name)));
    }
  }
  void replace_process(std::string& name) {
    close(name);
    name = name.substr(0, name.find('/') + 1) + std::to_string(processes++);
    join(name, {"x"});
  }
  void act(std::string& name) {
    auto& worker = workers.at(name);
    worker.deaf = random.below(5) == 0;
    const auto choice = random.below(100);
    if (choice < 15 && holds(name) > 0) {
      start(name);
    } else if (choice < 55 && holds(name) > 0) {
      finish(name, output_of(name));
    } else if (choice < 60 && holds(name) > 0) {
      worker.find(head(name))->progress = shard_progress::finished;
    } else if (choice < 90) {
      repair(name);
    } else if (choice < 97) {
      close(name);
      pass(random.below(5) * 1s);
      reconnect(name);
    } else if (choice < 99) {
      replace_process(name);
    } else {
      restart();
      for (const auto& one : running) reconnect(one);
    }
  }
  void run(int jobs) {
    for (int job = 0; job < jobs; ++job) {
      submit(std::to_string(job), {.items = 1 + random.below(5),
                                   .redundancy = static_cast<std::uint32_t>(2 + random.below(2)),
                                   .needs = std::vector<std::string>(random.below(2), "x")});
      if (job % 10 == 9) step(job_event::cancelled{std::to_string(job - 1)});
      for (int turn = 0; turn < 12; ++turn) {
        act(running[random.below(running.size())]);
        pass(random.below(300) * 1ms);
        trace += std::to_string(changes) + ' ';
      }
    }
  }
  /// From now on nothing is lost, and fresh workers stand in for those that have lost shards.
  void settle() {
    for (const char* name : {"x/", "y/", "z/"}) join(running.emplace_back(name), {"x"});
    for (int round = 0; round < 100; ++round) {
      for (const auto& name : running) {
        workers.at(name).deaf = false;
        repair(name);
        while (holds(name) > 0) finish(name, output_of(name));
      }
      pass(2s);  // In all, longer than a lost worker keeps its shards.
    }
  }
};

}  // namespace

TEST_CASE("under loss, crashes and restarts each job ends once, rightly, and leaves nothing") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    random_history history(seed);
    history.run(40);
    history.settle();
    REQUIRE(history.store.open.empty());
    for (const auto& [id, end] : history.store.finished) {
      if (end.phase == job_phase::cancelled) continue;
      REQUIRE(end.phase == job_phase::completed);
      for (const auto& shard : history.store.finished_shards.at(id)) {
        REQUIRE(shard.verdict == "ok #good");
      }
    }
    REQUIRE(history.scheduler.counts().shards_open == 0);
    for (const auto& name : history.running) REQUIRE(history.workers.at(name).status.held.empty());
    for (const auto& name : history.running) history.close(name);
    history.pass(1h);
    REQUIRE_FALSE(history.scheduler.next_deadline());
    REQUIRE(history.scheduler.workers().size() <= 1);  // The liar is remembered.
  }
}

TEST_CASE("the same events give the same effects") {
  random_history first(1);
  random_history second(1);
  first.run(100);
  second.run(100);
  CHECK(first.trace == second.trace);
}

TEST_CASE_FIXTURE(scheduler_fixture, "the counts follow jobs and workers") {
  submit_redundant("unsplit", 3);
  join("a/1");
  join("a/2");
  submit("split", {.items = 2});
  const auto counts = scheduler.counts();
  CHECK(counts.jobs_unsplit == 1);
  CHECK(counts.jobs_partial == 1);
  CHECK(counts.workers == 1);
  CHECK(counts.shards_open == 3);
  CHECK(scheduler.workers().at(0).sessions == 2);
}

TEST_CASE_FIXTURE(scheduler_fixture,
                  "a restored queue ignores waiting assignments, and keeps answers and losses") {
  const auto row = [](const char* name, assignment_state state, const char* verdict = "") {
    return assignment_record{0, session_of(name).worker, name, state, verdict};
  };
  store.open[{1}] = {{.number = {1}, .id = "job", .task_hash = "task", .items = 1, .redundancy = 2},
                     {{0, 0, 1, 2}},
                     {row("a", assignment_state::answered, "ok #good"),
                      row("b", assignment_state::lost), row("c", assignment_state::waiting)}};
  restart();
  for (const char* name : {"a", "b", "d"}) join(name);
  CHECK(holds("a") + holds("b") == 0);
  finish("d");
  CHECK(outcome("job") == "completed");
}

// A scan of the jobs or of the workers for each event would take hours here.
TEST_CASE_FIXTURE(scheduler_fixture,
                  "100,000 open jobs pass through 10,000 workers" * doctest::test_suite("soak")) {
  for (int i = 0; i < 10'000; ++i) join(std::to_string(i));
  for (int i = 0; i < 100'000; ++i) submit_redundant(std::to_string(i), i % 2 == 0 ? 1 : 2);
  pass(2s);
  for (int i = 0; i < 10'000; i += 10) close(std::to_string(i));
  for (std::size_t before = 1; std::exchange(before, store.open.size()) != store.open.size();) {
    for (int i = 0; i < 10'000; ++i) {
      const auto name = std::to_string(i);
      if (i % 10 == 0) continue;
      report(name);
      while (holds(name) > 0) finish(name);
    }
  }
  CHECK(store.finished.size() == 100'000);
}
