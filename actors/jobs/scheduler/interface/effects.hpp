#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/jobs/scheduler/interface/events.hpp"
#include "actors/jobs/scheduler/interface/reasons.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// What the store writes. A short job of n shards takes 2 n + 2 changes.
namespace job_change {

/// Insert the shards; the job is `partial`.
struct split {
  job_number job;
  std::vector<shard_record> shards;
};
/// Insert or replace the row of (job, shard, worker); delete it if the state is `revoked`.
struct assignment_changed {
  job_number job;
  assignment_record assignment;
  std::string receipt{};  ///< This and the output belong to an answered one.
  std::string output{};
};
/// The results disagree: update `wanted`.
struct shard_widened {
  job_number job;
  std::uint32_t shard = 0;
  std::uint32_t wanted = 0;
};
/// Set the verdict, and delete the shard's assignments that have another or none.
struct shard_decided {
  job_number job;
  std::uint32_t shard = 0;
  std::string verdict;
  bool has_other_rows = false;  ///< False: there is nothing to delete.
};
/// Update `job_record::waited`.
struct waited {
  job_number job;
  std::chrono::milliseconds total;
};
/// Set the phase, and delete the job's assignments that are not answered.
struct finished {
  job_number job;
  std::string id;
  job_phase phase = job_phase::completed;
  std::optional<job_failure> failure{};  ///< Of a failed job.
};
/// Insert or replace it: it has come or gone, or has another name, capability or reputation.
struct worker_changed {
  worker_record worker;
};
struct worker_forgotten {
  messages::peer_id worker;
};

}  // namespace job_change

using scheduler_change =
    std::variant<job_change::split, job_change::assignment_changed, job_change::shard_widened,
                 job_change::shard_decided, job_change::waited, job_change::finished,
                 job_change::worker_changed, job_change::worker_forgotten>;

/// A shard to send. The dispatcher adds the job's task and this range of its input.
struct shard_order {
  job_number job;
  messages::shard_id id;
  std::uint64_t input_offset = 0;
  std::uint64_t input_bytes = 0;
};

/// A `dispatcher_message` without tasks and inputs. It need not wait for any commit.
struct worker_orders {
  worker_link link;
  std::uint64_t sequence = 0;
  std::vector<messages::shard_id> released{};
  std::vector<shard_order> assignments{};
  std::vector<messages::shard_id> results_wanted{};
  bool status_wanted = false;
};

struct scheduler_effects {
  std::vector<scheduler_change> changes;  ///< Store them in order, and all or none.
  std::vector<worker_orders> orders;      ///< At most one for each link.
};

}  // namespace starling::actors
