#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "messages/protocols/job_messages.hpp"
#include "messages/security/peer_id.hpp"
#include "messages/types/strong.hpp"

// What the scheduler must know again after a restart.

namespace starling::actors {

/// The store's number of a job. Lower numbers run first.
using job_number = messages::strong<struct job_number_tag, std::int64_t>;

enum class job_phase : std::uint8_t {
  awaiting_telemetry,  ///< It is not split into shards yet.
  partial,             ///< Some of its shards are undecided.
  completed,
  failed,
  cancelled,
};

enum class job_output : std::uint8_t {
  sum,    ///< Four bytes for each shard.
  bytes,  ///< Up to `job_output_bytes_max` for each shard.
  files,  ///< The files that a command writes.
};

struct job_record {
  job_number number{};
  std::string id{};
  std::string task_hash{};  ///< SHA-256 of the task's text, in hexadecimal.
  std::uint64_t items = 0;
  std::uint64_t item_bytes = 0;
  job_output output = job_output::bytes;
  std::uint32_t redundancy = 1;
  std::vector<std::string> needs{};
  std::chrono::milliseconds waited{0};  ///< Time in which no worker could take it.
};

struct shard_record {
  std::uint32_t shard = 0;
  std::uint64_t first = 0;
  std::uint64_t items = 0;
  std::uint32_t wanted = 1;  ///< Results: the redundancy, and one more for each disagreement.
  /// Empty while undecided; else `ok` and the output's hash after a space, or a failure's name.
  std::string verdict{};
  std::uint64_t output_bytes = 0;  ///< Of the agreed output.
};

/// Only `started`, `answered` and `lost` are stored.
enum class assignment_state : std::uint8_t {
  waiting,   ///< It is planned for a worker that has not been told.
  sent,      ///< The worker has been told, and has not reported a start.
  started,   ///< Stored as `claimed`.
  answered,  ///< Its result counts.
  lost,      ///< The worker started it and vanished. A late result still counts.
  revoked,   ///< It was taken back without blame. A late result still counts.
};

/// One worker's part in one shard. A worker has at most one for each shard.
struct assignment_record {
  std::uint32_t shard = 0;
  messages::peer_id worker{};
  std::string instance{};  ///< The worker's process; stored as `session`.
  assignment_state state = assignment_state::waiting;
  std::string verdict{};           ///< Of an answered one, in the form of a shard's verdict.
  std::uint64_t output_bytes = 0;  ///< Of an answered one.
};

struct worker_record {
  messages::peer_id id{};
  messages::worker_telemetry telemetry{};  ///< The latest of any of its processes.
  double reputation = 1;
  bool alive = false;  ///< Ignored on restoring: a worker is alive once it reports.
};

/// An unfinished job as the store has it.
struct stored_job {
  job_record job{};
  std::vector<shard_record> shards{};  ///< All, in order; none before the job is split.
  /// The scheduler ignores those of decided shards, and states that are not stored.
  std::vector<assignment_record> assignments{};
};

struct scheduler_snapshot {
  std::vector<stored_job> jobs{};
  std::vector<worker_record> workers{};
};

}  // namespace starling::actors
