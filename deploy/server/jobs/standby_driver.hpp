#pragma once

#include "deploy/server/api/web_json.hpp"
#include "deploy/server/jobs/leader_lock_driver.hpp"

// How a standby server passes requests to the leader.

namespace starling::deploy {

/// How long a request waits for a new leader. After that, the response is 503.
inline constexpr auto takeover_time_max = std::chrono::seconds(10);

/// Relays an admitted request without holding a thread. While the leader does not answer, it
/// responds with `retry` a little later. A request that changes something is never sent twice.
http_response forward_to_leader(const leader_lock& lock, const http_request& request,
                                const std::function<http_response()>& retry);

/// Returns the body of the leader's response to a GET request. Blocks.
///
/// Throws: http_error, which is 503 if the leader does not answer.
std::string fetch_from_leader(const leader_lock& lock, const std::string& path);

/// The error for a request that no leader has answered.
http_error no_leader_error();

}  // namespace starling::deploy
