#pragma once

#include "actors/jobs/scheduler/state.hpp"

// Workers that are pushed their work over a link. Comparing a worker's status with the scheduler's
// tables repairs lost messages, reconnections and restarts of the server alike.

namespace starling::actors::scheduling {

event_outcome handle(state& all, const job_event::status_received& event);
event_outcome handle(state& all, const job_event::link_closed& event);

}  // namespace starling::actors::scheduling
