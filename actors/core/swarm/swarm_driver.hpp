#pragma once

#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/run_settings.hpp"

namespace starling::actors {

/// Runs the swarm that `shared` describes to its end, in this process, and returns what came of it.
/// Blocks; every actor is gone when it returns.
/// Throws: what `on_round` or the plan's `evaluate` throws.
run_result run_in_process(plan shared, const run_settings& settings);

/// On virtual time: why this run, or one that resumes from its checkpoints, may not end with the
/// bits of an uninterrupted run. Empty where it will.
[[nodiscard]] std::string resume_warning(const plan& run, const run_settings& settings);

}  // namespace starling::actors
