#include "actors/core/jury/thread_workers_driver.hpp"

#include <atomic>

namespace starling::actors {

/// The parts of one call.
class thread_workers::job {
 public:
  job(std::size_t count, const std::function<void(std::size_t)>& part)
      : count_(count), part_(part) {}

  /// Does parts until all have been begun.
  void work() {
    for (std::size_t i = next_++; i < count_; i = next_++) part_(i);
  }

  std::size_t helpers = 0;  ///< At work on it; guarded by the pool's mutex.

 private:
  std::size_t count_;
  const std::function<void(std::size_t)>& part_;
  std::atomic<std::size_t> next_ = 0;
};

thread_workers::thread_workers(std::size_t threads) {
  for (std::size_t i = 1; i < threads; ++i) {
    others_.emplace_back([this](const std::stop_token& stop) { help(stop); });
  }
}

void thread_workers::each(std::size_t count, const std::function<void(std::size_t)>& part) const {
  job own(count, part);
  if (count > 1 && !others_.empty()) {
    const std::lock_guard lock(mutex_);
    open_.push_back(&own);
    offered_.notify_all();
  }
  own.work();
  std::unique_lock lock(mutex_);
  std::erase(open_, &own);
  left_.wait(lock, [&] { return own.helpers == 0; });
}

void thread_workers::help(const std::stop_token& stop) const {
  std::unique_lock lock(mutex_);
  while (offered_.wait(lock, stop, [this] { return !open_.empty(); })) {
    job& offer = *open_.front();
    ++offer.helpers;
    lock.unlock();
    offer.work();
    lock.lock();
    std::erase(open_, &offer);
    if (--offer.helpers == 0) left_.notify_all();
  }
}

}  // namespace starling::actors
