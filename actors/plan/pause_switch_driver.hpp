#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Holds the threads of a run between two steps, and measures for how long. Thread-safe.
class pause_switch {
 public:
  void pause();
  void resume();
  /// Resumes, and makes `pause` do nothing from now on.
  void release();

  /// Blocks while the run is paused.
  void wait();
  [[nodiscard]] bool paused() const { return paused_; }
  /// Of all pauses that have ended. It does not count towards any deadline.
  [[nodiscard]] messages::duration total() const { return total_; }

 private:
  std::mutex mutex_;
  std::condition_variable resumed_;
  std::atomic<bool> paused_ = false;
  std::atomic<bool> released_ = false;
  std::chrono::steady_clock::time_point since_;
  std::atomic<messages::duration> total_{};
};

}  // namespace starling::actors
