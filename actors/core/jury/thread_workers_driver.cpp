#include "actors/core/jury/thread_workers_driver.hpp"

#include <atomic>

#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

/// The parts of one call.
class thread_workers::job {
 public:
  job(std::size_t count, const std::function<void(std::size_t)>& part)
      : count_(count), part_(part) {}

  /// Does parts until all have been begun, or one has thrown.
  void work() try {
    for (std::size_t i = next_++; i < count_; i = next_++) part_(i);
  } catch (...) {
    next_ = count_;
    if (!std::current_exception()) throw;  // pthread_exit, as when Python ends
    failure.record(std::current_exception());
  }

  messages::first_failure failure;
  std::size_t helpers = 0;  ///< At work on it; guarded by the pool's mutex.

 private:
  std::size_t count_;
  const std::function<void(std::size_t)>& part_;
  std::atomic<std::size_t> next_ = 0;
};

thread_workers::thread_workers(std::size_t threads) {
  for (std::size_t i = 1; i < threads; ++i) {
    others_.push_back(messages::start_thread(
        [](const std::exception_ptr& /*problem*/) { return messages::after_failure::end; },
        [this](const std::stop_token& stop) { help(stop); }));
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
  own.failure.rethrow_if_any();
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
