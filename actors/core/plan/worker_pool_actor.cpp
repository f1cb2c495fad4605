#include "actors/core/plan/worker_pool_actor.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>
#include <caf/send.hpp>

namespace starling::actors {

worker_pool::worker_pool(caf::actor_system& host, std::size_t threads)
    : caf::execution_unit(&host) {
  try {
    while (threads_.size() < threads) threads_.emplace_back([this] { work(); });
  } catch (...) {
    stop();
    throw;
  }
}

bool worker_pool::adopt(caf::resumable& actor, const caf::execution_unit* unit) {
  if (unit == this) return false;
  const std::scoped_lock lock(mutex_);
  if (stopped_) return false;
  ready_.emplace_back(&actor);
  changed_.notify_one();
  return true;
}

void worker_pool::wake_after(messages::duration delay, caf::strong_actor_ptr actor) {
  const std::scoped_lock lock(mutex_);
  if (stopped_) return;
  const auto added = timers_.emplace(std::chrono::steady_clock::now() + delay, std::move(actor));
  if (added == timers_.begin()) changed_.notify_all();
}

void worker_pool::stop() {
  std::unique_lock lock(mutex_);
  stopped_ = true;
  const auto dropped = std::exchange(timers_, {});
  lock.unlock();
  changed_.notify_all();
  for (auto& thread : std::exchange(threads_, {})) thread.join();
}

void worker_pool::exec_later(caf::resumable* job) {
  system().scheduler().enqueue(job);
}

void worker_pool::direct_entry::exec_later(caf::resumable* job) {
  // The job comes with a reference, and the pool takes one of its own.
  pool.adopt(*job, this) ? intrusive_ptr_release(job) : pool.exec_later(job);
}

void worker_pool::work() {
  constexpr std::size_t messages_per_turn = 4;  // asynchronous nodes must let others have a turn
  for (;;) {
    std::unique_lock lock(mutex_);
    const auto due =
        timers_.empty() ? std::chrono::steady_clock::time_point::max() : timers_.begin()->first;
    if (due <= std::chrono::steady_clock::now()) {
      const auto timer = timers_.extract(timers_.begin());
      lock.unlock();
      caf::anon_send(caf::actor_cast<caf::actor>(timer.mapped()), wake_up{});
    } else if (!ready_.empty()) {
      auto actor = std::move(ready_.front());
      ready_.pop_front();
      lock.unlock();
      if (actor->resume(this, messages_per_turn) != caf::resumable::resume_later) continue;
      lock.lock();
      ready_.push_back(std::move(actor));
    } else if (stopped_) {
      return;
    } else {
      changed_.wait_until(lock, due);
    }
  }
}

}  // namespace starling::actors
