#pragma once

#include <caf/actor_clock.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/core/plan/pause_switch_driver.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/worker_pool_actor.hpp"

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
  if (run.live.pool) return run.live.pool->wake_after(delay, self.ctrl());
  self.delayed_send(Handle(&self), delay, wake_up{});
}

/// Resumes an actor that may compute for long, on the run's own threads where it has any.
inline caf::resumable::resume_result resume_on_workers(caf::scheduled_actor& self, const plan& run,
                                                       caf::execution_unit* unit,
                                                       std::size_t messages_max) {
  if (run.live.pool && run.live.pool->adopt(self, unit)) return caf::resumable::awaiting_message;
  return self.caf::scheduled_actor::resume(unit, messages_max);
}

}  // namespace starling::actors
