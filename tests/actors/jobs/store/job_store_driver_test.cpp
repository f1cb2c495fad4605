#include "actors/jobs/store/job_store_driver.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE_FIXTURE(store_in_a_folder, "10,000 jobs are swept after 300 s, unless they are kept") {
  write([&] {
    for (int i = 0; i < 10'000; ++i) {
      const auto row = store.jobs().insert(std::to_string(i),
                                           sum_job(std::vector(100, i), {.keep = i == 7}), now);
      store.jobs().finish({row.number}, job_phase::completed, std::nullopt, now);
    }
  });
  for (const auto& [later, left] : {std::pair(299'999, 10'000), {1, 1}}) {
    now += later;
    while (store.maintain(now)) continue;
    CHECK(store.queries().counts()["completed"] == left);
  }
  CHECK(store.queries().find("7").phase == job_phase::completed);
  database sql(file);
  CHECK(sql.number("PRAGMA page_count") * sql.number("PRAGMA page_size") < 200'000);
}

TEST_CASE_FIXTURE(
    store_in_a_folder,
    "beside another writer the store opens and reads, and writing is busy until it has gone") {
  submit("job");
  put("hash", "bytes");
  {
    const outside_writer other(file);
    CHECK(job_store({.file = file}).queries().find("job").items == 1);
    CHECK(store.read_content("hash") == "bytes");
    const auto error = error_of([&] { submit("next"); });
    CHECK(error->fault == job_fault::busy);
    CHECK(std::string(error->what()).find('/') == std::string::npos);
    store.maintain(now);
    CHECK(store.problem()->fault == job_fault::busy);
  }
  store.maintain(now);
  CHECK_FALSE(store.problem());
  submit("next");
}

TEST_CASE_FIXTURE(store_in_a_folder,
                  "a write that no disk can hold costs neither content nor the reserve") {
  put("hash", "bytes");
  for (const auto kind : {write_kind::admission, write_kind::progress})
    CHECK(fault_of([&] { store.write(kind, std::uint64_t{1} << 61U, [] {}); }) == "store_full");
  CHECK(store.content().contains("hash"));
  CHECK(file_size(folder.path() / "jobs.reserve") >= disk_space::reserve_bytes_min);
  CHECK_FALSE(store.problem());
}

TEST_CASE_FIXTURE(store_in_a_folder, "a backup of a running store opens with its jobs and a log") {
  submit("job");
  const auto backup = folder.path() / "backup.sqlite";
  database(file).execute("VACUUM INTO ?", backup.string());
  job_store restored({.file = backup});
  CHECK(restored.queries().find("job").items == 1);
  CHECK(database(backup).row<std::string>("PRAGMA journal_mode") == "wal");
}
