#include "actors/core/spawn/worker_pool_actor.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

worker_pool::worker_pool(caf::actor_system& host, std::size_t threads)
    : caf::execution_unit(&host) {
  const auto on_failure = [this](std::exception_ptr problem) {
    failure_.record(std::move(problem));
    return messages::after_failure::restart;
  };
  try {
    threads_.reserve(threads);
    while (threads_.size() < threads)
      threads_.push_back(messages::start_thread(on_failure, [this] { work(); }));
  } catch (...) {
    stop();
    throw;
  }
}

void worker_pool::send_after(messages::duration delay, caf::strong_actor_ptr to,
                             caf::mailbox_element_ptr message) {
  const std::scoped_lock lock(mutex_);
  if (stopped_) return;
  const auto added = timers_.emplace(std::chrono::steady_clock::now() + delay,
                                     timer(std::move(to), std::move(message)));
  if (added == timers_.begin()) changed_.notify_all();
}

void worker_pool::finish() {
  decltype(timers_) dropped;  // after the lock is released
  const std::scoped_lock lock(mutex_);
  stopped_ = true;
  dropped.swap(timers_);
  changed_.notify_all();
}

void worker_pool::stop() {
  finish();
  threads_.clear();
}

void worker_pool::exec_later(caf::resumable* job) {
  system().scheduler().enqueue(job);
}

void worker_pool::direct_entry::exec_later(caf::resumable* job) {
  std::unique_lock lock(pool.mutex_);
  if (pool.stopped_) {
    lock.unlock();
    return pool.exec_later(job);
  }
  pool.ready_.emplace_back(job, false);  // the job comes with a reference
  pool.changed_.notify_one();
}

void worker_pool::work() {
  constexpr std::size_t messages_per_turn = 4;  // asynchronous nodes must let others have a turn
  for (;;) {
    std::unique_lock lock(mutex_);
    const auto due =
        timers_.empty() ? std::chrono::steady_clock::time_point::max() : timers_.begin()->first;
    if (due <= std::chrono::steady_clock::now()) {
      const auto entry = timers_.extract(timers_.begin());
      lock.unlock();
      entry.mapped().first->enqueue(std::move(entry.mapped().second), nullptr);
    } else if (!ready_.empty()) {
      auto actor = std::move(ready_.front());
      ready_.pop_front();
      lock.unlock();
      if (actor->resume(this, messages_per_turn) != caf::resumable::resume_later) continue;
      lock.lock();
      ready_.push_back(std::move(actor));
    } else if (stopped_) {
      return;
    } else if (timers_.empty()) {
      changed_.wait(lock);  // some builds of libstdc++ overflow on max(), and return at once
    } else {
      changed_.wait_until(lock, due);
    }
  }
}

}  // namespace starling::actors
