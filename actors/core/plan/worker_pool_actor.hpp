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

/// The threads and timers of a swarm that lives in an application's actor system. The system's
/// scheduler only passes the swarm's actors on, so training never occupies it, and no timer keeps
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

 private:
  void work();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<caf::intrusive_ptr<caf::resumable>> ready_;
  std::multimap<std::chrono::steady_clock::time_point, caf::strong_actor_ptr> timers_;
  bool stopped_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace starling::actors
