#pragma once

#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

namespace starling::actors {

/// Runs the nodes that a link wakes on the link's own thread, while their messages are in its
/// cache. In the scheduler's queue they would wait behind the whole swarm, and so would the monitor
/// with all the reports. Each job holds a reference to its actor.
class receiver_turns final : public caf::execution_unit {
 public:
  receiver_turns(caf::execution_unit& worker, caf::abstract_actor* monitor)
      : execution_unit(&worker.system()),
        worker_(&worker),
        monitor_(dynamic_cast<caf::resumable*>(monitor)) {}

  void exec_later(caf::resumable* job) override {
    if (job == monitor_) {
      has_woken_monitor_ = true;
    } else if (is_resuming_) {
      worker_->exec_later(job);
    } else {
      receivers_.push_back(job);
    }
  }
  void resume_receivers(void (*prefetch)(const caf::resumable&)) {
    for (const auto* job : receivers_) prefetch(*job);
    is_resuming_ = true;
    for (auto* job : receivers_) resume(job, *this);
    receivers_.clear();
    is_resuming_ = false;
  }
  /// Must be the last call.
  void resume_monitor() {
    if (std::exchange(has_woken_monitor_, false)) resume(monitor_, *worker_);
  }

 private:
  void resume(caf::resumable* job, caf::execution_unit& context) {
    const auto result = job->resume(&context, system().scheduler().max_throughput());
    result == caf::resumable::resume_later ? worker_->exec_later(job) : intrusive_ptr_release(job);
  }

  caf::execution_unit* worker_;
  caf::resumable* monitor_;
  std::vector<caf::resumable*> receivers_;
  bool is_resuming_ = false;
  bool has_woken_monitor_ = false;
};

}  // namespace starling::actors
