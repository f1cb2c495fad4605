#pragma once

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// Termination and NoCrash.
void check_ending(const run_history& history, invariant_checks& checks);

/// NoReplay: a host accepts an envelope at most once, and only on the connection it was made for.
void check_envelopes(const run_history& history, invariant_checks& checks);

/// Determinism: `again` is a second run of the same scenario.
void check_repeated(const run_history& first, const run_history& again, invariant_checks& checks);

/// ResumeIsExact: `resumed` began at a checkpoint of `whole`. Each is the run of one process.
void check_resumed(const run_history& whole, const run_history& resumed, invariant_checks& checks);

/// FailureIsReported: `failed` is the run of `whole` with the `fault` of an actor that nobody
/// restarts. Each is the run of one process.
void check_failure(const run_history& whole, const run_history& failed, const std::string& fault,
                   invariant_checks& checks);

/// All invariants that one history can show. It must not begin at a snapshot.
void check_history(const run_history& history, invariant_checks& checks);

}  // namespace starling::actors
