#pragma once

#include <map>
#include <set>
#include <string>

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

// The invariants of docs/protocols/healing.md, for runs on hosts.

namespace starling::actors {

/// `back_at`: the hosts that must finish, each with the time from which it has no more faults. One
/// that is back only after the others' last round has nobody to finish with.
void check_progress(const run_history& history,
                    const std::map<std::string, messages::duration>& back_at,
                    invariant_checks& checks);

/// No node sends an update for a round whose state it has neither computed nor been sent.
void check_lost_training(const run_history& history, invariant_checks& checks);

/// Each signed count lies between the uses that the signers have made themselves, and the rounds in
/// which any other host has received a trained update of that site.
void check_counts(const run_history& history, invariant_checks& checks);

/// Each of `hosts` that finishes where others are killed also does where they are stopped.
void check_gentle_stop(const run_history& stopped, const run_history& killed,
                       const std::set<std::string>& hosts, invariant_checks& checks);

}  // namespace starling::actors
