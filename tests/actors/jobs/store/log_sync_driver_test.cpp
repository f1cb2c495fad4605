#include "actors/jobs/store/log_sync_driver.hpp"

#include <doctest/doctest.h>

#include "actors/system/passing_folder_driver.hpp"

using namespace starling::actors;

TEST_CASE("a watched log grows until the thread has caught up, and then starts over") {
  constexpr std::uint64_t row_bytes = 100'000;
  const passing_folder folder;
  const auto file = folder.path() / "jobs.sqlite";
  database sql(file);
  sql.script("PRAGMA journal_mode = WAL; CREATE TABLE t (x)");
  sql.watch_log(row_bytes);
  const auto insert = [&] {
    sql.transaction([&] { sql.execute("INSERT INTO t VALUES (zeroblob(?))", row_bytes); });
  };
  // SQLite itself would fold the log at 1,000 pages.
  for (int row = 0; row < 50; ++row) insert();
  CHECK(sql.log_bytes() > 50 * row_bytes);
  CHECK(file_size(file) < row_bytes);
  sql.transaction([] {});
  CHECK(sql.log_bytes() == 0);

  log_sync background(file);
  CHECK_FALSE(background.catch_up());
  while (!background.catch_up()) std::this_thread::yield();
  CHECK(file_size(file) > 50 * row_bytes);
  insert();
  CHECK(sql.log_bytes() < 2 * row_bytes);
}
