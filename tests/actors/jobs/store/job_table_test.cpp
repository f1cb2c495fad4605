#include "actors/jobs/store/job_table.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE("a job that is rejected leaves nothing behind") {
  store_in_a_folder s({.open_jobs_max = 1});
  job unknown{.wasm = "module", .input_hash = sha256("never put")};
  complete(unknown);
  CHECK(fault_of([&] { s.submit("a", unknown); }) == "not_found");
  job uneven{.wasm = "module", .input = "12345", .record_bytes = 2};
  complete(uneven);
  CHECK(fault_of([&] { s.submit("b", uneven); }) == "invalid");
  CHECK_FALSE(s.store.content().contains(sha256("module")));
  s.submit("c");
  CHECK(fault_of([&] { s.submit("d"); }) == "queue_full");
  CHECK(s.store.queries().newest(10, std::nullopt, 0).size() == 1);
}

TEST_CASE("the module of a job does not evict the input that the job names") {
  store_in_a_folder s({.content_bytes_max = 12});
  s.put(sha256("old!"), "old!");
  s.put(sha256("new!"), "new!");
  job what{.wasm = "module", .input_hash = sha256("old!")};
  complete(what);
  s.submit("job", what);
  CHECK(s.store.content().contains(sha256("old!")));
  CHECK_FALSE(s.store.content().contains(sha256("new!")));
}

TEST_CASE_FIXTURE(store_in_a_folder, "a job without items is completed at once") {
  submit("empty", sum_job({}));
  CHECK(store.queries().find("empty").phase == job_phase::completed);
  CHECK(store.queries().open_jobs() == 0);
}

TEST_CASE_FIXTURE(store_in_a_folder, "the number of a deleted job is not used again") {
  const auto first = submit("first");
  write([&] { store.jobs().erase(first); });
  CHECK(submit("second") > first);
}

TEST_CASE_FIXTURE(store_in_a_folder, "every change of the scheduler is there after a restart") {
  using enum assignment_state;
  const auto job = submit("job", sum_job({1, 2, 3}));
  const auto assign = [&](std::uint32_t shard, char worker, assignment_state state,
                          const std::string& verdict = "") {
    apply(job_change::assignment_changed{
        job, {shard, worker_id(worker), "process", state, verdict}, "{}", "four"});
  };
  apply(job_change::split{job, {{0, 0, 1}, {1, 1, 2}}});
  assign(0, 'a', answered, "ok 1");
  assign(0, 'b', answered, "ok 2");
  apply(job_change::shard_decided{job, 0, "ok 1", true});
  assign(1, 'a', started);
  assign(1, 'a', lost);
  assign(1, 'b', started);
  assign(1, 'b', revoked);
  apply(job_change::shard_widened{job, 1, 3});
  apply(job_change::waited{job, std::chrono::seconds(7)});
  apply(job_change::worker_changed{{worker_id('a'), {"ada"}, 0.5}});
  apply(job_change::worker_changed{{worker_id('b'), {"bob"}}});
  apply(job_change::worker_forgotten{worker_id('b')});

  job_store again({.file = file});
  const auto row = again.queries().unfinished().at(0);
  CHECK(row.phase == job_phase::partial);
  CHECK(row.waited_ms == 7000);
  const auto stored = again.queries().progress({.number = job});
  CHECK(stored.shards.at(0).verdict == "ok 1");
  CHECK(stored.shards.at(0).output_bytes == 4);
  CHECK(stored.shards.at(1).wanted == 3);
  REQUIRE(stored.assignments.size() == 2);
  CHECK(stored.assignments[0].worker == worker_id('a'));
  CHECK(stored.assignments[1].state == lost);
  const auto workers = again.queries().workers();
  REQUIRE(workers.size() == 1);
  CHECK(workers[0].telemetry.worker_name == "ada");
  CHECK(workers[0].reputation == 0.5);
}
