#pragma once

#include "actors/jobs/format/job_error.hpp"
#include "actors/system/sqlite_driver.hpp"

namespace starling::actors {

/// A connection to the job store. All members throw job_error: `store_full`, `busy` or `failed`.
/// No message names the file, because clients see them.
class database : public sqlite_database {
 public:
  static constexpr std::chrono::milliseconds lock_wait_max{10'000};

  explicit database(const std::filesystem::path& file)
      : sqlite_database(file, throw_job_error, lock_wait_max) {
    script(
        "PRAGMA synchronous = NORMAL; PRAGMA foreign_keys = ON; PRAGMA temp_store = MEMORY; "
        "PRAGMA secure_delete = OFF");
  }

 private:
  static void throw_job_error(sql_fault fault, const char* detail) {
    if (fault == sql_fault::disk_full)
      throw job_error(job_fault::store_full, "the disk of the job store is full");
    if (fault == sql_fault::locked)
      throw job_error(job_fault::busy, "another program has locked the job store; try again later");
    throw job_error(job_fault::failed, std::string("the job store has failed: ") + detail);
  }
};

}  // namespace starling::actors
