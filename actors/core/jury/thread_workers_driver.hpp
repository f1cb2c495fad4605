#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>
#include <vector>

#include "aggregation/kernels/workers.hpp"

namespace starling::actors {

/// The caller's thread and `threads - 1` more, which wait for work. Several callers may share them:
/// a call ends when its own parts are done.
class thread_workers final : public aggregation::kernels::workers {
 public:
  /// Requires threads ≥ 1. Throws std::system_error where the system refuses that many.
  explicit thread_workers(std::size_t threads);
  /// Throws what a part has thrown, on whichever thread.
  void each(std::size_t count, const std::function<void(std::size_t)>& part) const override;

 private:
  class job;
  void help(const std::stop_token& stop) const;

  mutable std::mutex mutex_;  // guards what follows
  mutable std::condition_variable_any offered_;
  mutable std::condition_variable_any left_;
  mutable std::vector<job*> open_;
  std::vector<std::jthread> others_;  // last: they end before what they use
};

}  // namespace starling::actors
