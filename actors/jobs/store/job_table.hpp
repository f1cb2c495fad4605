#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/jobs/format/job.hpp"
#include "actors/jobs/scheduler/interface/effects.hpp"
#include "actors/jobs/store/content_table.hpp"
#include "actors/jobs/store/job_rows.hpp"

namespace starling::actors {

/// Writes jobs, their shards and results, and what is known of workers.
///
/// All members must run inside a transaction. `now` is in milliseconds since 1970.
class job_table {
 public:
  job_table(database& sql, content_table& content, std::int64_t open_jobs_max,
            std::uint64_t unfetched_bytes_max);

  /// Stores a job that `complete` has accepted, with its module and its input. A job without items
  /// is completed at once. No number is used twice while this object lives.
  ///
  /// Throws: job_error (queue_full, store_full, not_found, too_large, invalid).
  job_row insert(const std::string& id, const job& what, std::int64_t now);
  /// A change of a job must not be applied once the job has finished.
  void apply(const scheduler_change& change, std::int64_t now);
  /// Keeps the job's results, and releases the content that it uses.
  void finish(job_number job, job_phase phase, const std::optional<job_failure>& failure,
              std::int64_t now);
  void erase(job_number job);
  /// Only the first call for a finished job has an effect.
  void mark_fetched(job_number job, std::int64_t now);
  /// Deletes jobs that were fetched at or before this time and are not kept. Returns how many.
  std::int64_t sweep(std::int64_t fetched_by, std::int64_t count_max);

 private:
  database& sql_;
  content_table& content_;
  std::int64_t open_jobs_max_;
  std::int64_t unfetched_bytes_max_;
  std::int64_t last_number_;
};

/// The job that a change belongs to; nothing for a change of a worker.
std::optional<job_number> job_of(const scheduler_change& change);

}  // namespace starling::actors
