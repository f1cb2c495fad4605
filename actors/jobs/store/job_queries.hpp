#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/store/database_driver.hpp"
#include "actors/jobs/store/job_rows.hpp"

namespace starling::actors {

/// Reads jobs and workers. No member takes the write lock.
class job_queries {
 public:
  /// Candidates that the error for an ambiguous prefix lists.
  static constexpr std::size_t candidates_max = 10;
  /// Of a worker's own text, which follows the reason of a failure in the list of jobs.
  static constexpr std::size_t worker_text_bytes_max = 300;

  explicit job_queries(database& sql) : sql_(sql) {}

  /// The job with this id, or the only one whose id begins with it.
  ///
  /// Throws: job_error (not_found, ambiguous).
  [[nodiscard]] job_row find(const std::string& id) const;
  [[nodiscard]] job_report report(job_row job) const;
  /// Of all results of the job. It does not read them.
  [[nodiscard]] std::uint64_t output_bytes(job_number job) const;
  /// Empty if the job is not stored.
  [[nodiscard]] std::string task(job_number job) const;
  /// Whether the job is stored and has not finished.
  [[nodiscard]] bool is_open(job_number job) const;
  /// The newest first. `now` is in milliseconds since 1970.
  [[nodiscard]] std::vector<job_summary> newest(std::size_t count_max,
                                                std::optional<job_phase> phase,
                                                std::int64_t now) const;
  /// Jobs by the name of their status. Cost: constant, as for `open_jobs`.
  [[nodiscard]] std::map<std::string, std::int64_t> counts() const;
  [[nodiscard]] std::int64_t open_jobs() const;

  // What a scheduler is rebuilt from.

  /// The oldest first.
  [[nodiscard]] std::vector<job_row> unfinished() const;
  /// Adds the job's shards and assignments.
  [[nodiscard]] stored_job progress(job_record job) const;
  [[nodiscard]] std::vector<worker_record> workers() const;

 private:
  database& sql_;
};

}  // namespace starling::actors
