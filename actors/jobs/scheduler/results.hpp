#pragma once

#include "actors/jobs/scheduler/assignments.hpp"

// Which results count, what a shard's workers agree on, and what that does to their reputation.

namespace starling::actors::scheduling {

/// The assignment that a result of this worker for this shard would answer.
[[nodiscard]] std::optional<assignment_ref> unanswered_assignment(const state& all,
                                                                  const peer_id& worker,
                                                                  const messages::shard_id& id);

event_outcome handle(state& all, job_event::result_received event);
event_outcome handle(state& all, const job_event::result_rejected& event);

/// Fails the shard and its job for a reason that no worker has reported.
void fail_shard(state& all, open_job& job, shard& part, job_failure_kind kind);

}  // namespace starling::actors::scheduling
