#pragma once

#include "actors/jobs/scheduler/assignments.hpp"

// Workers and their processes: how they come and go, and whether they are trusted.

namespace starling::actors::scheduling {

/// The session with this name; a new one is disconnected.
session& session_named(state& all, const worker_session& name);
/// Null if the link has not sent a status, or has closed.
[[nodiscard]] session* session_on(const state& all, worker_link link);

/// Why a session's report is rejected, or `accepted`.
[[nodiscard]] event_outcome check_report(const state& all, const worker_session& name,
                                         const messages::worker_telemetry& telemetry);
/// Connects the session, takes its telemetry, and lets it have work if it is trusted.
void apply_report(state& all, session& from, const messages::worker_telemetry& telemetry);
void note_sign_of_life(state& all, session& from);

/// Moves the shards that the session has not started. It keeps the others until its loss time.
void disconnect(state& all, session& gone);
/// Disconnects the session, and counts its started shards as lost.
void lose_session(state& all, session& gone);
/// Removes a session that is disconnected and holds nothing. True if `unused` now dangles.
bool remove_if_unused(state& all, session& unused);

void set_reputation(state& all, const peer_id& id, double reputation);
/// Forgets a worker that is gone, unless its reputation must be remembered.
void remove_worker(state& all, const peer_id& id);
event_outcome handle(state& all, const job_event::ban_changed& event);

/// Asks a session that holds shards for its status if it stays silent, as a message may be lost.
void schedule_probe(state& all, session& to);
void send_probe(state& all, session& to);
/// Tells a session to forget those of its results that the store has committed.
void release_stored_results(state& all, session& to);

}  // namespace starling::actors::scheduling
