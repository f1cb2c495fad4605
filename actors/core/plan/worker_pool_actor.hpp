#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include <caf/execution_unit.hpp>
#include <caf/resumable.hpp>

#include "actors/core/plan/handles_actor.hpp"

namespace starling::actors {

/// The threads and timers of a swarm that lives in an application's actor system. Training never
/// occupies the system's scheduler, a busy scheduler does not hold up the swarm, and no timer keeps
/// an actor beyond the run.
class worker_pool final : public caf::execution_unit {
 public:
  worker_pool(caf::actor_system& host, std::size_t threads);
  ~worker_pool() override { stop(); }

  /// Takes over an actor that `unit` was about to resume. False: the caller is to resume it.
  bool adopt(caf::resumable& actor, const caf::execution_unit* unit);
  void wake_after(messages::duration delay, caf::strong_actor_ptr actor);
  /// Finishes what is queued, drops the timers and joins the threads. Not for one of these to call.
  void stop();

  void exec_later(caf::resumable* job) override;
  /// An actor that is woken through this goes straight to the pool, until that has stopped.
  caf::execution_unit* inbox() { return &inbox_; }

 private:
  struct direct_entry final : caf::execution_unit {
    explicit direct_entry(worker_pool& owner) : caf::execution_unit(&owner.system()), pool(owner) {}
    void exec_later(caf::resumable* job) override;
    worker_pool& pool;
  };

  void work();

  direct_entry inbox_{*this};
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<caf::intrusive_ptr<caf::resumable>> ready_;
  std::multimap<std::chrono::steady_clock::time_point, caf::strong_actor_ptr> timers_;
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

/// An actor that runs on a pool's threads from its first message on.
template <class Actor>
class pooled final : public Actor {
 public:
  template <class... Arguments>
  pooled(caf::actor_config& config, std::shared_ptr<worker_pool> pool, Arguments&&... arguments)
      : Actor(config, std::forward<Arguments>(arguments)...), pool_(std::move(pool)) {}

  using Actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* /*sender*/) override {
    Actor::enqueue(std::move(message), pool_->inbox());
  }

 private:
  std::shared_ptr<worker_pool> pool_;
};

/// Spawns an actor, on `pool` unless that is null. It begins with its first message.
template <class Actor, class Parent, class... Arguments>
auto spawn_on(Parent& parent, const std::shared_ptr<worker_pool>& pool, Arguments&&... arguments) {
  if (!pool)
    return parent.template spawn<Actor, caf::lazy_init>(std::forward<Arguments>(arguments)...);
  return parent.template spawn<pooled<Actor>, caf::lazy_init>(
      pool, std::forward<Arguments>(arguments)...);
}

}  // namespace starling::actors
