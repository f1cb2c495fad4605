#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "actors/jobs/scheduler/interface/records.hpp"

namespace starling::actors {

/// The dispatcher's number of a worker's connection. It is never 0 and never reused.
using worker_link = messages::strong<struct worker_link_tag, std::uint64_t>;

/// One process of a worker. Several may share a key.
struct worker_session {
  messages::peer_id worker{};
  std::string instance{};
  auto operator<=>(const worker_session&) const = default;
};

/// A result whose receipt the dispatcher has verified: the signature, the signer, and that it names
/// this shard and this output. The scheduler checks the rest.
struct shard_answer {
  messages::shard_id id{};
  std::string status{};  ///< This and the two hashes are the receipt's.
  std::string task_hash{};
  std::string output_hash{};
  std::string receipt{};  ///< The signed document, as it is stored.
  std::string output{};
};

namespace job_event {

/// The store has the job. Its number and id are those of no open job.
struct submitted {
  job_record job;
};
struct cancelled {
  std::string id;
};
/// The store has committed the first `count` changes that this scheduler has emitted. Only then are
/// workers told to forget their results.
struct changes_stored {
  std::uint64_t count = 0;
};
struct deadline_passed {};
struct ban_changed {
  messages::peer_id worker;
  bool banned = true;
};

struct status_received {
  worker_link link;
  messages::peer_id worker;
  messages::worker_status status;
};
struct result_received {
  worker_link link;
  messages::peer_id worker;
  shard_answer answer;
};
/// The receipt is unsound or the output cannot be had: the worker has lost the shard.
struct result_rejected {
  worker_link link;
  messages::shard_id id;
};
/// The connection has closed or has been silent for too long.
struct link_closed {
  worker_link link;
};

}  // namespace job_event

using scheduler_event =
    std::variant<job_event::submitted, job_event::cancelled, job_event::changes_stored,
                 job_event::deadline_passed, job_event::ban_changed, job_event::status_received,
                 job_event::result_received, job_event::result_rejected, job_event::link_closed>;

/// What became of an event.
enum class event_outcome : std::uint8_t {
  accepted,
  unused,             ///< It is late or repeated, or names nothing that is open.
  invalid_result,     ///< The receipt is of another task or range, or something is too long.
  invalid_telemetry,  ///< See `messages::is_valid`.
  too_many_workers,
  banned,
};

}  // namespace starling::actors
