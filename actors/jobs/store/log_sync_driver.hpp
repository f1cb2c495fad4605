#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <thread>

#include "actors/jobs/store/database_driver.hpp"

namespace starling::actors {

/// Syncs a database's log to the disk and folds it into the file, on a thread of its own, so that
/// commits need not wait for the disk.
///
/// A checkpoint alone is not enough: it syncs nothing while a reader holds an older state.
class log_sync {
 public:
  static constexpr std::chrono::milliseconds interval{250};
  static constexpr unsigned rounds_per_checkpoint = 4;

  /// Throws: job_error.
  explicit log_sync(const std::filesystem::path& file);

  /// Notes a commit, which the next round syncs.
  void committed() { unsynced_ = true; }
  /// The `errno` of the last sync; 0 if it succeeded.
  [[nodiscard]] int error() const { return error_; }

 private:
  void run(const std::stop_token& stop);
  void sync();

  std::filesystem::path log_;
  database connection_;
  std::atomic<bool> unsynced_ = false;
  std::atomic<int> error_ = 0;
  std::jthread thread_;
};

}  // namespace starling::actors
