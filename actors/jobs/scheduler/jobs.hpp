#pragma once

#include <span>

#include "actors/jobs/scheduler/state.hpp"

// A job from its submission to its end, and the time that it waits.

namespace starling::actors::scheduling {

/// Adds a job that is not split. One without items is completed at once, and null is returned.
open_job* add_job(state& all, job_record record);
/// Turns an unsplit job into a split one. Its undecided shards are placed before the step ends.
void set_shards(state& all, open_job& job, std::span<const shard_record> shards);
/// Records whether a shard lacks a worker that its pool cannot supply.
void set_unplaced(state& all, open_job& job, std::uint32_t index, bool unplaced);
/// Takes a shard from all who hold it, and forgets its assignments.
void clear_assignments(state& all, open_job& job, shard& part);
/// Removes the job; `job` dangles afterwards.
void finish_job(state& all, open_job& job, job_phase phase,
                std::optional<job_failure> failure = std::nullopt);

/// Starts or stops the clock of a job's waiting time, stores that time, and expires the job. The
/// clock runs while the job lacks workers and none of its shards is queued or running.
void review_wait(state& all, job_number number);
[[nodiscard]] std::optional<job_wait> wait_of(const state& all, const open_job& job);

}  // namespace starling::actors::scheduling
