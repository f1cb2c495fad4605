#pragma once

#include "actors/jobs/scheduler/assignments.hpp"

// Who gets which shard.

namespace starling::actors::scheduling {

/// Splits the oldest job of a pool that has enough workers. False if there is none to split now.
bool split_next_job(state& all, pool& from);

/// Gives each of `shards_to_place` as many assignments as it needs results, to the least loaded
/// sessions. A shard that has been lost too often fails its job.
void place_pending_shards(state& all);

/// Lets idle sessions steal an assignment that has not been started in time.
void offer_assignment(state& all, const assignment_key& key);

/// Sends a session as much as its credit allows. An idle one first steals the oldest offer.
void feed_session(state& all, session& hungry);

}  // namespace starling::actors::scheduling
