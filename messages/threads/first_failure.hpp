#pragma once

#include <atomic>
#include <exception>
#include <utility>

namespace starling::messages {

/// The first exception among an owner's threads or actors. Any thread may use it.
class first_failure {
 public:
  /// Returns whether it is the first. Allocates nothing, as the failure may be a lack of memory.
  bool record(std::exception_ptr problem) {
    if (is_claimed_.exchange(true)) return false;
    problem_ = std::move(problem);
    has_happened_ = true;
    return true;
  }

  [[nodiscard]] bool has_happened() const { return has_happened_; }

  void rethrow_if_any() const {
    if (has_happened_) std::rethrow_exception(problem_);
  }

 private:
  std::atomic<bool> is_claimed_ = false;
  std::atomic<bool> has_happened_ = false;
  std::exception_ptr problem_;
};

}  // namespace starling::messages
