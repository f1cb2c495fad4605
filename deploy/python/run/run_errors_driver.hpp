#pragma once

#include <atomic>
#include <exception>
#include <mutex>
#include <set>

#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// The first thing that went wrong in the program's own functions; it ends the run.
class trouble {
 public:
  /// Holds the GIL for a call of a member or an objective, which `interrupt_calls` can reach.
  class call {
   public:
    explicit call(trouble& owner);
    ~call();
    call(const call&) = delete;
    call& operator=(const call&) = delete;

   private:
    gil_acquire gil_;
    trouble& owner_;
  };

  /// Keeps the exception that is being handled.
  void keep();
  /// For `training::stop_when`.
  [[nodiscard]] const std::atomic<bool>& flag() const { return stop_; }
  /// Throws it, if there is one. Needs the GIL.
  void rethrow();
  /// Raises KeyboardInterrupt in the calls under way, at their next line of Python. Needs the GIL.
  void interrupt_calls();
  /// Needs the GIL.
  [[nodiscard]] bool any_call() const { return !threads_in_calls_.empty(); }

 private:
  std::mutex mutex_;
  std::exception_ptr first_;  // guarded by mutex_
  std::atomic<bool> stop_{false};
  std::set<unsigned long> threads_in_calls_;  // guarded by the GIL
};

}  // namespace starling::python
