#pragma once

#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/run_result.hpp"
#include "deploy/report/diagnosis/diagnosis.hpp"

namespace starling::deploy {

/// Gives a run `stop_reason::diverged` if its result has diverged, or if its rounds have failed
/// because most updates were not finite. The damage that simulated adversaries do is the result of
/// their run, and no failure.
void mark_divergence(run_result& result, const swarm_options& options, const diagnosis& found);

/// Names the honest nodes whose updates were rejected as not finite. Empty if there are none, or if
/// the whole run has diverged.
std::string non_finite_updates_warning(const run_result& result);

}  // namespace starling::deploy
