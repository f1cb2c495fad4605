#include "actors/jobs/worker/assigned_task.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/worker/assignments.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::worker_testing;

TEST_CASE("a task is parsed once, until more recent ones displace it") {
  task_cache cache(false);
  const auto text = task_text({.wasm = "module"});
  const auto task = cache.parse(text);
  CHECK(task->problem.empty());
  CHECK(task->hash == sha256(text));
  CHECK(task->content == std::vector{sha256("module")});
  const auto parse_others = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) cache.parse(task_text({.task = std::to_string(i)}));
  };
  parse_others(task_cache::tasks_max - 1);
  CHECK(cache.parse(text) == task);
  parse_others(task_cache::tasks_max);
  CHECK(cache.parse(text) != task);
}

TEST_CASE("only a worker that takes trainings runs a command, and it needs the command's files") {
  const auto text = task_text({.command = {"run", "a"}, .files = {{"a", sha256("swarm")}}});
  CHECK(task_cache(false).parse(text)->problem == "this worker takes no trainings");
  const auto task = task_cache(true).parse(text);
  CHECK(task->problem.empty());
  CHECK(task->content == std::vector{sha256("swarm")});
}

TEST_CASE("a task that no server of this release sends has a problem instead of an exception") {
  for (const char* text :
       {"", "[]", "{}", R"({"task":"a","newer_key":1})", R"({"wasm_hash":"xyz"})",
        R"({"task":"a","seconds":1e18})", R"({"task":"a","memory_mb":4096})",
        R"({"command":["up"]})", R"({"command":["run"],"files":{"a":""}})", R"({"task":[]})"}) {
    CAPTURE(text);
    CHECK_FALSE(task_cache(true).parse(text)->problem.empty());
  }
}
