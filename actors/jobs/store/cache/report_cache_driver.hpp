#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "actors/jobs/store/job_rows.hpp"

namespace starling::actors {

/// The reports of the jobs that have finished last, so that a client gets its result without
/// waiting for the thread of the store. Any thread may call it.
///
/// A finished job does not change. Whoever deletes one from the store must also remove it here.
class report_cache {
 public:
  static constexpr std::size_t reports_max = 256;
  /// Of the task, the receipts and the outputs of one report.
  static constexpr std::size_t report_bytes_max = 16 << 10;

  /// Keeps the committed report of a finished job, unless it is too large. The oldest makes room.
  void add(job_report report);
  /// Removes the report with this full id and returns it: most results are fetched only once.
  std::optional<job_report> take(const std::string& id);
  /// Removes the jobs that were created no later than this, in milliseconds since 1970.
  void remove_created_by(std::int64_t time);

 private:
  std::mutex mutex_;
  std::list<job_report> reports_;  ///< The oldest first.
  std::map<std::string, std::list<job_report>::iterator> by_id_;
};

}  // namespace starling::actors
