#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <mutex>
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
  /// Each folds what was committed during the one before, which is less each time.
  static constexpr unsigned checkpoints_to_catch_up = 3;

  /// Throws: job_error.
  explicit log_sync(const std::filesystem::path& file);

  /// Notes a commit, which the next round syncs.
  void committed() { unsynced_ = true; }
  /// Call it after each commit that leaves a long log. It makes the thread catch up, and returns
  /// true once that is done: the caller then folds the rest, before it writes again.
  ///
  /// The log starts over only when all of it is folded, which a busy writer never lets happen.
  [[nodiscard]] bool catch_up();
  /// Call it after the other commits: the log is short, or has started over.
  void stop_catching_up();
  /// The `errno` of the last sync; 0 if it succeeded.
  [[nodiscard]] int error() const { return error_; }

 private:
  enum class folding : std::uint8_t { at_leisure, catching_up, caught_up };

  void run(const std::stop_token& stop);
  void sync();
  void fold();
  bool is_catching_up();

  std::filesystem::path log_;
  database connection_;
  std::atomic<bool> unsynced_ = false;
  std::atomic<int> error_ = 0;
  std::mutex mutex_;  ///< Of `folding_`.
  std::condition_variable_any changed_;
  folding folding_ = folding::at_leisure;
  std::jthread thread_;
};

}  // namespace starling::actors
