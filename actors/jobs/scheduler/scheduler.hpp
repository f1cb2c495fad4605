#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/jobs/scheduler/interface/effects.hpp"
#include "actors/jobs/scheduler/interface/scheduler_options.hpp"

namespace starling::actors {

namespace scheduling {
struct state;
}

struct scheduler_counts {
  std::size_t jobs_unsplit = 0;  ///< `awaiting_telemetry`
  std::size_t jobs_partial = 0;
  std::size_t workers = 0;      ///< Alive and trusted, by key.
  std::size_t shards_open = 0;  ///< Queued or running assignments, plus jobs that lack workers.
};

struct worker_view {
  worker_record record;
  double weight = 0;
  std::size_t sessions = 0;  ///< Its processes that are connected.
  bool excluded = false;     ///< It is banned, or its reputation is too low.
};

/// Decides which worker computes which shard, and which results count: docs/protocols/jobs.md.
///
/// It holds open jobs only, and neither tasks, inputs nor outputs. The same events at the same
/// times give the same effects. For one thread at a time.
///
/// Cost: logarithmic in jobs and workers for each shard that an event moves.
class job_scheduler {
 public:
  job_scheduler(const scheduler_options& options, scheduler_snapshot stored,
                messages::time_point now);
  job_scheduler(job_scheduler&& other) noexcept;
  job_scheduler& operator=(job_scheduler&& other) noexcept;
  ~job_scheduler();

  /// Takes one event. Effects add up until they are taken, so that events can share a message.
  event_outcome step(scheduler_event event, messages::time_point now);
  [[nodiscard]] scheduler_effects take_effects();
  /// When the owner must next feed `deadline_passed`. Feeding it early is harmless.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// Null unless the job is open. Valid until the next step.
  [[nodiscard]] const job_record* find_job(std::string_view id) const;
  /// Whether a result of this worker for this shard would count; ask before fetching its output.
  [[nodiscard]] bool wants_result(const messages::peer_id& worker,
                                  const messages::shard_id& id) const;
  /// None if the job is not open, or is running and lacks no worker.
  [[nodiscard]] std::optional<job_wait> why_waiting(std::string_view id) const;
  [[nodiscard]] scheduler_counts counts() const;
  /// Those alive first, then by rising reputation. Cost: O(n log n) for n workers.
  [[nodiscard]] std::vector<worker_view> workers() const;

 private:
  std::unique_ptr<scheduling::state> state_;
};

}  // namespace starling::actors
