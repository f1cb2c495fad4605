#pragma once

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/simulator/invariants/run_history.hpp"

namespace starling::actors {

/// FiniteModels: no honest member sends or holds an infinity or a NaN.
void check_finite_models(const run_history& history, invariant_checks& checks);

/// Agreement: honest members hold the same model after a round, where that is promised.
///
/// - With a vote, while Byzantine and restarted nodes together are at most f.
/// - In a mesh, among the nodes that have used the updates of all nodes in every round so far.
/// - In a tree on several hosts, between the root and the nodes that report its model.
///
/// The last two end with the first restart, after which a round may have two versions.
void check_agreement(const run_history& history, invariant_checks& checks);

}  // namespace starling::actors
