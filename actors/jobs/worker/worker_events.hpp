#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "actors/jobs/worker/shard_executor.hpp"
#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/interface/peer_events.hpp"
#include "messages/types/strong.hpp"

// What a worker's core takes and returns.

namespace starling::actors {

/// Counts the shards that a worker has given to its sandbox, from 1.
using run_number = messages::strong<struct run_number_tag, std::uint64_t>;

/// How much work a machine can take.
struct machine_load {
  double cpu_percent = 0;  ///< Of all cores, since the previous measurement or since booting.
  double free_mb = 0;      ///< Without swap, and within the limits of the process's cgroups.
  double load = 0;         ///< The load average over one minute.
};
struct run_finished {
  run_number run;
  shard_outcome outcome;
};
/// A new sandbox has replaced one that crashed, and knows nothing of the runs that were waiting.
struct sandbox_restarted {};
/// Hand back the unfinished shards, deliver the results, and end.
struct stop_worker {};
struct worker_deadline_passed {};

using worker_event = std::variant<peer_event, machine_load, run_finished, sandbox_restarted,
                                  stop_worker, worker_deadline_passed>;

/// The sandbox computes these in the order in which it gets them.
struct start_run {
  run_number run;
  shard_work work;
};
/// The run's outcome is no longer needed, whether it has begun or not.
struct cancel_run {
  run_number run;
};
/// The server has answered the first status on this session, so it knows the worker.
struct worker_registered {
  session_id session;
};
struct worker_warning {
  std::string text;
};
/// The last effect.
struct worker_ended {
  enum class cause : std::uint8_t {
    stopped,       ///< It was asked to stop.
    idle,          ///< It had no work for `idle_max`.
    other_server,  ///< The server is not the pinned one.
    not_admitted,  ///< The server wants a token or a ticket.
    rejected,      ///< Another lasting reason, such as a ban or an expired ticket.
  };
  cause why = cause::stopped;
  std::string error{};  ///< A sentence for the user; empty after a clean end.
};

using worker_effect = std::variant<peer_command, start_run, cancel_run, worker_registered,
                                   worker_warning, worker_ended>;
using worker_effects = std::vector<worker_effect>;

}  // namespace starling::actors
