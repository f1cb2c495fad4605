#include "actors/jobs/store/schema.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/dispatcher/job_views.hpp"
#include "actors/jobs/dispatcher/open_jobs.hpp"
#include "actors/jobs/format/result_check.hpp"
#include "tests/actors/jobs/store/store_fixture.hpp"
#include "tests/support/places.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

namespace {

struct copy_of_sample {
  explicit copy_of_sample(const char* name) {
    copy_file(support::source_folder() / "tests/actors/jobs/store" / name, file);
  }
  passing_folder folder;
  std::filesystem::path file = folder.path() / "jobs.sqlite";
};

/// The status of a finished job, after its receipts and its seal have been checked.
json_value checked_status(job_store& store, const std::string& id) {
  const auto server = identity_from(entropy_from_seed(1));
  const auto queries = store.queries();
  auto status = parse_object(sealed_status_text(queries.report(queries.find(id)), *server));
  CHECK(check_result(status) == messages::to_hex(server->id().bytes()));
  return status;
}

std::vector<std::string> names_in(const std::filesystem::path& file) {
  return database(file).rows<std::string>(R"(
      SELECT s.name || '.' || coalesce(c.name, '') AS n
      FROM sqlite_schema s LEFT JOIN pragma_table_info(s.name) c
      WHERE n NOT IN ('jobs.wants_members', 'assignments.since') ORDER BY n)");
}

}  // namespace

TEST_CASE("a store of format version 1 keeps its results, and its failed job gets a reason") {
  const copy_of_sample sample("version1.sqlite");
  job_store store({.file = sample.file});
  CHECK(checked_status(store, "76c7cdbbc0bb2da5b693edf5")["total_sum"] == 78498);
  const auto failed = checked_status(store, "8107134390f38f31630345c7");
  CHECK(failed["status"] == "failed");
  CHECK(failed["reason_code"] == "invalid");
  CHECK(failed["breakdown"][0]["error"].get<std::string>().starts_with("this is no WebAssembly"));
  CHECK(store.queries().counts()["completed"] == 1);
  CHECK(store.queries().counts()["failed"] == 1);
  CHECK(store.queries().workers().size() == 2);
  CHECK(database(sample.file).number("PRAGMA user_version") == 3);
  CHECK(database(sample.file).row<std::string>("PRAGMA integrity_check") == "ok");
}

TEST_CASE("a waiting job of format version 1 has not waited yet, and keeps its input") {
  const copy_of_sample sample("version1_waiting.sqlite");
  job_store store({.file = sample.file});
  store.maintain(std::int64_t{1} << 50);
  open_jobs open(store);
  const auto snapshot = open.restore();
  REQUIRE(snapshot.jobs.size() == 1);
  const auto& waiting = snapshot.jobs[0].job;
  CHECK(waiting.id == "f75fa895a1e8a9cd3c308c19");
  CHECK(waiting.waited.count() == 0);
  CHECK(open.input({waiting.number, {waiting.id}, 0, 400}).size() == 400);
  CHECK(checked_status(store, "695eb2")["total_sum"] == 25);
  const auto pointer = database(sample.file).row<std::string>("SELECT name FROM pointers");
  CHECK(parse_object(store.pointers().document(*pointer)).contains("signature"));
}

TEST_CASE("a migration keeps claims and losses, and drops what no worker has seen") {
  const copy_of_sample sample("version1_waiting.sqlite");
  database(sample.file).script(R"(
      UPDATE jobs SET status = 'partial' WHERE number = 2;
      INSERT INTO shards VALUES (2, 0, 0, 100, 2, NULL);
      INSERT INTO assignments (job, shard, member, state, session) VALUES
        (2, 0, printf('%.64c', 'a'), 'claimed', 'one'), (2, 0, printf('%.64c', 'b'), 'lost', 'two'),
        (2, 0, printf('%.64c', 'c'), 'waiting', NULL))");
  job_store store({.file = sample.file});
  const auto stored = store.queries().progress({.number = {2}});
  CHECK(stored.shards.at(0).wanted == 2);
  REQUIRE(stored.assignments.size() == 2);
  CHECK(stored.assignments[0].state == assignment_state::started);
  CHECK(stored.assignments[0].instance == "one");
  CHECK(stored.assignments[1].state == assignment_state::lost);
}

TEST_CASE("a new store, migrated ones and the sample of version 3 have the same tables") {
  const store_in_a_folder made;
  for (const char* name : {"version1.sqlite", "version2.sqlite"}) {
    const copy_of_sample migrated(name);
    const job_store opened({.file = migrated.file});
    CHECK(names_in(migrated.file) == names_in(made.file));
    CHECK(database(migrated.file).number("PRAGMA auto_vacuum") == 2);
  }
  CHECK(names_in(copy_of_sample("version3.sqlite").file) == names_in(made.file));
  CHECK(database(made.file).number("PRAGMA auto_vacuum") == 2);
}

TEST_CASE("a store of format version 2 opens, and keeps its finished jobs until they are fetched") {
  const copy_of_sample sample("version2.sqlite");
  job_store store({.file = sample.file});
  store.maintain(std::int64_t{1} << 50);
  const auto jobs = store.queries().newest(10, std::nullopt, 0);
  REQUIRE(jobs.size() == 3);
  CHECK(checked_status(store, jobs[2].id)["total_sum"] == 25);
  CHECK(checked_status(store, jobs[1].id)["reason_code"] == "expired");
  CHECK(open_jobs(store).restore().jobs.at(0).job.needs == std::vector<std::string>{"gpu"});
}

TEST_CASE("a store of a later version is rejected by name, and left as it is") {
  const copy_of_sample sample("version1.sqlite");
  database(sample.file).script("PRAGMA user_version = 4");
  const auto before = names_in(sample.file);
  const auto error = error_of([&] { const job_store store({.file = sample.file}); });
  REQUIRE(error);
  CHECK(error->what() ==
        sample.file.string() +
            ": it is from a later version of Starling (format version 4; accepted: 1 to 3)");
  CHECK(names_in(sample.file) == before);
}
