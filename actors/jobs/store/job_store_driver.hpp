#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "actors/jobs/store/disk_space_driver.hpp"
#include "actors/jobs/store/job_queries.hpp"
#include "actors/jobs/store/job_table.hpp"
#include "actors/jobs/store/pointer_table.hpp"

namespace starling::actors {

class log_sync;

struct job_store_options {
  std::filesystem::path file{};  ///< Empty: the store is in memory, and has no thread.
  std::uint64_t content_bytes_max = 1U << 30U;
  std::chrono::milliseconds keep = std::chrono::seconds(300);  ///< From a job's first fetch.
  std::int64_t open_jobs_max = 100'000;
  /// New jobs are rejected while the results that nobody has fetched take this much.
  std::uint64_t unfetched_bytes_max = 1U << 29U;
};

/// The record of a job server: one SQLite file. What is committed outlives the process at once. An
/// admission also outlives a power cut at once, and other writes after `log_sync::interval`. For
/// one thread at a time; it never waits for a lock.
///
/// Members throw job_error. `now` is in milliseconds since 1970.
class job_store {
 public:
  /// Disk space that each unfinished job keeps free for its receipts.
  static constexpr std::int64_t open_job_bytes = 4 << 10;
  /// The store is ready while it has room for a job of this size.
  static constexpr std::uint64_t small_job_bytes = 32 << 10;

  /// Opens, creates or migrates the file. Only this error names the file.
  explicit job_store(const job_store_options& options);
  job_store(const job_store&) = delete;
  job_store& operator=(const job_store&) = delete;
  ~job_store();

  [[nodiscard]] content_table& content() { return content_; }
  [[nodiscard]] pointer_table& pointers() { return pointers_; }
  [[nodiscard]] job_table& jobs() { return jobs_; }
  [[nodiscard]] job_queries queries() { return job_queries(sql_); }

  /// Commits all that `work` writes, about `bytes` in all, or nothing. It makes room on the disk
  /// first, and may call `work` more than once.
  void write(write_kind kind, std::uint64_t bytes, const std::function<void()>& work);
  /// Reads cached content and notes its use, which the next `maintain` writes.
  std::string read_content(const std::string& hash);
  /// Notes that a client has got a finished job, which the next `maintain` writes.
  void note_fetched(job_number job) { fetched_since_maintenance_.insert(job.value); }

  /// Call it once a second: it deletes old jobs, shrinks the file and updates `problem`. Returns
  /// whether more jobs are due for deletion. Does not throw.
  bool maintain(std::int64_t now);
  /// Why a small job would be rejected; nothing if it would be stored.
  [[nodiscard]] const std::optional<job_error>& problem() const { return problem_; }

 private:
  void commit(write_kind kind, const std::function<void()>& work);
  /// After a commit. `usual_bytes` is the limit of the log unless there is ample room.
  void fold_log_if_due(std::uint64_t usual_bytes);
  void shrink_long_log();
  bool sweep(std::int64_t now);
  void check_health();
  /// Bytes that the disk lacks for this write.
  std::int64_t shortfall(write_kind kind, std::uint64_t bytes);
  bool make_room(write_kind kind, std::uint64_t bytes);
  /// Gives free pages back to the file system, until at most this many are left.
  void shrink(std::int64_t free_pages_max);
  void compact();
  bool release_reserve();

  std::chrono::milliseconds keep_;
  std::optional<disk_space> disk_;
  database sql_;
  content_table content_;
  pointer_table pointers_;
  job_table jobs_;
  std::int64_t page_bytes_;
  std::unique_ptr<log_sync> log_sync_;
  unsigned long_log_rounds_left_ = 0;
  bool syncs_commits_ = false;
  std::set<std::string> read_since_maintenance_;
  std::set<std::int64_t> fetched_since_maintenance_;
  std::optional<job_error> problem_;
  bool has_ample_room_ =
      false;  ///< At the last check; small writes then need no check of their own.
};

}  // namespace starling::actors
