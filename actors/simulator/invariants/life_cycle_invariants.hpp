#pragma once

#include <set>
#include <string>

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

// What every run on hosts guarantees from its start to its result, whatever it trains.

namespace starling::actors {

/// No signed count of an honest site exceeds the rounds in which its strategies have worked.
/// Unlike `check_counts`, it does not believe what updates claim.
void check_trained_rounds(const run_history& history, invariant_checks& checks);

/// A restarted host does not train round 1 again while enough nodes of the `undisturbed` hosts
/// hold a later state.
void check_kept_state(const run_history& history, const std::set<std::string>& undisturbed,
                      invariant_checks& checks);

/// Each of the `saving` hosts resumes with the rounds that it had closed one `checkpoint.interval`
/// before its last.
void check_saved_work(const run_history& history, const std::set<std::string>& saving,
                      invariant_checks& checks);

}  // namespace starling::actors
