#pragma once

#include <caf/actor_clock.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/plan/pause_switch_driver.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/spawn/worker_pool_actor.hpp"

namespace starling::actors {

/// How far the run's time is behind the clock. Virtual time stands still in a pause anyway.
inline messages::duration time_paused(const plan& run) {
  return run.live.pause && !run.trace ? run.live.pause->total() : messages::duration{};
}

/// The time for the next step of a core. Blocks while the run is paused.
inline messages::time_point step_time(const plan& run, const caf::actor_clock& clock) {
  if (run.live.pause) run.live.pause->wait();
  const auto behind = time_paused(run);
  return clock.now() - behind;
}

template <class Handle, class Actor>
void wake_after(Actor& self, const plan& run, messages::duration delay) {
  if (!run.live.pool) return self.delayed_send(Handle(&self), delay, wake_up{});
  run.live.pool->send_after(
      delay, self.ctrl(),
      caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, wake_up{}));
}

}  // namespace starling::actors
