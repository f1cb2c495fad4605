#pragma once

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

namespace starling::actors {

/// The context of the nodes that a link runs on its own thread. If they wake the monitor, the link
/// runs that too: in the scheduler's queue it would wait behind the whole swarm, with all reports.
class receiver_turns final : public caf::execution_unit {
 public:
  receiver_turns(caf::execution_unit& worker, caf::abstract_actor* monitor)
      : execution_unit(&worker.system()),
        worker_(&worker),
        monitor_(dynamic_cast<caf::resumable*>(monitor)) {}
  /// After an exception, the monitor must still end the run.
  ~receiver_turns() override {
    if (has_woken_monitor_) worker_->exec_later(monitor_);
  }
  receiver_turns(const receiver_turns&) = delete;
  receiver_turns& operator=(const receiver_turns&) = delete;

  void exec_later(caf::resumable* job) override {
    if (job == monitor_) {
      has_woken_monitor_ = true;
    } else {
      worker_->exec_later(job);
    }
  }
  /// Must be the last call.
  void resume_monitor() {
    if (!std::exchange(has_woken_monitor_, false)) return;
    const auto result = monitor_->resume(worker_, system().scheduler().max_throughput());
    result == caf::resumable::resume_later ? worker_->exec_later(monitor_)
                                           : intrusive_ptr_release(monitor_);
  }

 private:
  caf::execution_unit* worker_;
  caf::resumable* monitor_;  ///< Holds a reference once it is woken.
  bool has_woken_monitor_ = false;
};

}  // namespace starling::actors
