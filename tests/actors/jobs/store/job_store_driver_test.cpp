#include "actors/jobs/store/job_store_driver.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE_FIXTURE(store_in_a_folder, "10,000 jobs are swept 300 s after their fetch, unless kept") {
  write([&] {
    for (int i = 0; i < 10'000; ++i) {
      const auto row = store.jobs().insert(std::to_string(i),
                                           sum_job(std::vector(100, i), {.keep = i == 7}), now);
      store.jobs().finish({row.number}, job_phase::completed, std::nullopt, now);
    }
  });
  now += 1'000'000'000;
  for (int i = 0; i < 10'000; ++i)
    store.note_fetched({store.queries().find(std::to_string(i)).number});
  store.maintain(now);
  for (const auto& [later, left] : {std::pair(299'999, 10'000), {1, 1}}) {
    now += later;
    while (store.maintain(now)) continue;
    CHECK(store.queries().counts()["completed"] == left);
  }
  CHECK(store.queries().find("7").phase == job_phase::completed);
  database sql(file);
  CHECK(sql.number("PRAGMA page_count") * sql.number("PRAGMA page_size") < 200'000);
}

TEST_CASE("results that nobody has fetched stay, and at their limit new jobs are rejected") {
  store_in_a_folder s({.unfetched_bytes_max = 10'000});
  const std::string file(10'000, 'x');
  const auto finish_with_file = [&](job_number job) {
    s.put(sha256(file), file);
    s.write([&] {
      s.store.jobs().finish(job, job_phase::completed, std::nullopt, s.now);
      s.store.content().use(sha256(file), job.value);
    });
  };
  const auto first = s.submit("first");
  s.store.note_fetched(first);  // while it runs, which does not count
  s.store.maintain(s.now);
  finish_with_file(first);
  s.store.maintain(s.now += 1'000'000'000);
  CHECK(s.store.queries().find("first").phase == job_phase::completed);
  CHECK(fault_of([&] { s.submit("second"); }) == "store_full");

  s.store.note_fetched(first);
  s.store.maintain(s.now);
  const auto second = s.submit("second");
  finish_with_file(second);
  CHECK(fault_of([&] { s.submit("third"); }) == "store_full");
  s.write([&] { s.store.jobs().erase(second); });
  s.store.maintain(s.now += 300'000);
  CHECK(fault_of([&] { static_cast<void>(s.store.queries().find("first")); }) == "not_found");
  CHECK(database(s.file).number("SELECT unfetched_bytes FROM totals") == 0);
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
