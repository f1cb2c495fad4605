#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace starling::actors {

inline constexpr std::size_t job_shards_max = 256;
/// Limits apply to a shard, so a shard has at most so many items, however few workers there are,
inline constexpr std::uint64_t shard_items_max = 256;
/// or, if that is more, this part of the job.
inline constexpr std::uint64_t large_job_parts = 64;
/// A shard that so many workers have lost is taken to be what kills them.
inline constexpr std::size_t shard_losses_max = 8;
/// All outputs of a job must fit into one response.
inline constexpr std::uint64_t job_outputs_bytes_max = 32 << 20;
/// A worker below this reputation gets no work.
inline constexpr double worker_reputation_min = 0.2;

/// A worker with this capability gets only jobs that need a capability.
inline constexpr const char* specialist_capability = "role:specialist";

struct scheduler_options {
  /// A job fails once no worker could take it for this long in total; 0: never.
  std::chrono::milliseconds expire_after = std::chrono::hours(24);
  /// An idle worker may take a shard that another has not started for this long.
  std::chrono::milliseconds steal_after = std::chrono::seconds(1);
  /// A worker whose connection has closed keeps its started shards for this long.
  std::chrono::milliseconds reconnect_grace = std::chrono::seconds(3);
  /// The same after the server has started.
  std::chrono::milliseconds silence_max = std::chrono::seconds(16);
  /// A worker that is gone and has full reputation is listed for this long.
  std::chrono::milliseconds forget_after = std::chrono::minutes(5);
  std::size_t sessions_max = 10'000;  ///< Worker processes.
  /// Beyond this many open assignments with the same needs, jobs are split only for idle workers.
  std::size_t backlog_max = 65'536;
};

}  // namespace starling::actors
