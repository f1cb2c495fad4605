#pragma once

#include "actors/knowledge/agent/agent_types.hpp"

namespace starling::knowledge {

/// Milliseconds from the start of a write until another agent's watch has reported it.
struct sync_latency {
  double coordinator_median_ms = 0;  ///< Over one link.
  double coordinator_p99_ms = 0;
  double member_median_ms = 0;  ///< Over two links, by way of the coordinator.
  double member_p99_ms = 0;
};

/// Runs a coordinator and two agents in this process, each with its own threads and its SQLite
/// store below `folder`, and a sync interval of zero. WebSocket goes over loopback.
///
/// Throws: std::runtime_error.
sync_latency measure_sync_latency(agent_transport transport, std::size_t writes,
                                  const std::filesystem::path& folder);

}  // namespace starling::knowledge
