#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <optional>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/jobs/worker/worker_events.hpp"

namespace starling::actors {

/// A run for the sandbox. It is cancelled by a flag, because a running shard blocks the mailbox.
struct sandbox_run {
  start_run what;
  std::shared_ptr<const std::atomic<bool>> cancelled;
};
/// The runs that arrived together are in the queue, or some of an outcome's `simulated_time` has
/// passed.
struct sandbox_timer {};

using sandbox_handle = caf::typed_actor<caf::reacts_to<sandbox_run>, caf::reacts_to<sandbox_timer>>;
using sandbox_owner_handle =
    caf::typed_actor<caf::reacts_to<run_finished>, caf::reacts_to<worker_warning>>;

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::sandbox_run)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::sandbox_timer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::run_finished)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::worker_warning)

namespace starling::actors {

/// Computes runs one after the other, and sends its owner the outcome of each that is not
/// cancelled. If the executor throws, it reports that run as failed and exits with an error.
class sandbox_actor : public sandbox_handle::base {
 public:
  sandbox_actor(caf::actor_config& config, executor_factory make_executor,
                sandbox_owner_handle owner);

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  void run_waiting();
  /// False if the executor has crashed.
  bool execute(const sandbox_run& run);

  executor_factory make_executor_;
  shard_executor executor_;
  sandbox_owner_handle owner_;
  std::deque<sandbox_run> waiting_;
  std::optional<shard_outcome> outcome_;  // of the first of `waiting_`, until its time has passed
};

}  // namespace starling::actors
