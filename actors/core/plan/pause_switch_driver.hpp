#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>

#include "messages/types/time.hpp"

namespace starling::actors {

/// Holds the threads of a run between two steps, and measures for how long. Thread-safe.
class pause_switch {
 public:
  void pause() { set(requested_, true); }
  void resume() { set(requested_, false); }
  /// Resumes, and makes `pause` do nothing from now on.
  void release() { set(released_, true); }
  /// Releases, and has the monitor skip the reports that are still queued.
  void abandon();
  [[nodiscard]] bool abandoned() const { return abandoned_; }
  /// A second, independent pause, with which the monitor lets slow observers catch up.
  void throttle(bool on) { set(throttled_, on); }

  /// Blocks while the run is paused.
  void wait();
  [[nodiscard]] bool paused() const { return paused_; }

  /// Of all pauses that have ended. It does not count towards any deadline.
  [[nodiscard]] messages::duration total() const { return total_; }

 private:
  void set(bool& reason, bool value);

  std::mutex mutex_;
  std::condition_variable resumed_;
  std::atomic<bool> paused_ = false;
  std::atomic<bool> abandoned_ = false;
  bool requested_ = false;
  bool throttled_ = false;
  bool released_ = false;
  std::chrono::steady_clock::time_point since_;
  std::atomic<messages::duration> total_{};
};

}  // namespace starling::actors
