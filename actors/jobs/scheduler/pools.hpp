#pragma once

#include "actors/jobs/scheduler/state.hpp"

// Which sessions can take which jobs, and in what order they get work.

namespace starling::actors::scheduling {

[[nodiscard]] capability_list sorted_capabilities(std::vector<std::string> capabilities);

/// Counts a job into the pool for its needs.
///
/// Cost: if the pool is new, one look at each session that has the rarest of the needs.
pool& acquire_pool(state& all, const capability_list& needs);
void release_pool(state& all, pool& unused);
/// Removes a pool that has had no job for a while.
void remove_pool(state& all, const capability_list& needs);

/// Sessions that can take work, but are not in the pool without needs.
[[nodiscard]] std::size_t available_specialists(const state& all);

/// Makes a session available for the jobs that its capabilities cover.
void join_pools(state& all, session& joining);
void leave_pools(state& all, session& leaving);

/// Call it after a session's load, credit, weight or reputation has changed.
void update_rank(state& all, session& changed);

}  // namespace starling::actors::scheduling
