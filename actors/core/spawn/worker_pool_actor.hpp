#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/execution_unit.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/resumable.hpp>

#include "messages/threads/first_failure.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Threads and timers beside a system's scheduler: for an actor that may block, and for a swarm in
/// an application's system. Training then never occupies that scheduler, a busy scheduler does not
/// hold up the swarm, and no timer keeps an actor beyond the run.
class worker_pool final : public caf::execution_unit {
 public:
  /// Throws: std::system_error if the threads cannot start.
  worker_pool(caf::actor_system& host, std::size_t threads);
  ~worker_pool() override { stop(); }

  void send_after(messages::duration delay, caf::strong_actor_ptr to,
                  caf::mailbox_element_ptr message);
  /// Drops the timers, and lets the threads end once they have finished what is queued.
  void finish();
  /// The same, and joins the threads. Not for one of these to call.
  void stop();
  /// Of a thread outside any actor, for lack of memory. A message may have been lost.
  [[nodiscard]] const messages::first_failure& failure() const { return failure_; }

  void exec_later(caf::resumable* job) override;
  /// An actor that is woken through this goes straight to the pool, until that has stopped.
  caf::execution_unit* inbox() { return &inbox_; }

 private:
  struct direct_entry final : caf::execution_unit {
    explicit direct_entry(worker_pool& owner) : caf::execution_unit(&owner.system()), pool(owner) {}
    void exec_later(caf::resumable* job) override;
    worker_pool& pool;
  };
  using timer = std::pair<caf::strong_actor_ptr, caf::mailbox_element_ptr>;

  void work();

  direct_entry inbox_{*this};
  messages::first_failure failure_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<caf::intrusive_ptr<caf::resumable>> ready_;
  std::multimap<std::chrono::steady_clock::time_point, timer> timers_;
  bool stopped_ = false;
  std::vector<std::jthread> threads_;
};

}  // namespace starling::actors
