#pragma once

#include <cstdint>
#include <string>

#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/simulation/simulation_options.hpp"
#include "actors/jobs/worker/shard_executor.hpp"

namespace starling::actors {

/// What a worker must have to take simulated jobs.
inline constexpr const char* simulated_capability = "task:simulated";

/// Job `index` of a simulation, ready to submit.
[[nodiscard]] job simulated_job(const job_simulation_options& options, std::uint64_t index);

/// The honest outcome of a shard. Most take up to 50 ms, and one in twenty up to 3 s.
[[nodiscard]] shard_outcome simulated_outcome(const shard_work& work);

/// Changes an honest output into the wrong one that all liars give, if this is a shard that they
/// lie about. Returns whether it did.
bool falsify(shard_outcome& outcome, const shard_work& work, double lie_rate);

/// What is wrong with the sealed status of a completed job, as a sentence; empty if its signatures
/// hold, every item and every worker counts once, and the result is right.
[[nodiscard]] std::string simulated_result_problem(const job& what, const json_value& status);

}  // namespace starling::actors
