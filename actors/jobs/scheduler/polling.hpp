#pragma once

#include "actors/jobs/scheduler/assignments.hpp"

// Workers that poll over HTTP. Each is a session with one credit while its request is open. It
// sends no sign of life during a transfer, so its silence limit grows with what it transfers.

namespace starling::actors::scheduling {

event_outcome handle(state& all, const job_event::poll_received& event);
event_outcome handle(state& all, const job_event::poll_ended& event);
event_outcome handle(state& all, const job_event::busy_received& event);
event_outcome handle(state& all, const job_event::poll_connection_closed& event);

/// Answers an open request with the session's next shard, if it has one.
void answer_poll(state& all, session& asking);

}  // namespace starling::actors::scheduling
