#pragma once

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// Compares each round that an honest member reports with the messages that it had received:
/// RoundsIncrease, OneUpdatePerSender, NoStaleUpdate, OnlyExpectedSenders, QuorumToClose and
/// NoEquivocation. The history must not begin at a snapshot, which holds earlier messages.
void check_rounds(const run_history& history, invariant_checks& checks);

}  // namespace starling::actors
