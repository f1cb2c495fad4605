#pragma once

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// Reads the shares that honest members reveal: NeverBothShares, OneSurvivorList, NothingUnmasked
/// and ThresholdToUnmask. With `plain_updates` also SumIsExact, up to the rounding to fixed point.
void check_unmasking(const run_history& history, invariant_checks& checks);

/// EpsilonNeverFalls and EpsilonWithinBudget, for each host across its restarts.
void check_epsilon(const run_history& history, invariant_checks& checks);

/// SpentOnce, for each host that has signed a result.
void check_spent_once(const run_history& history, invariant_checks& checks);

}  // namespace starling::actors
