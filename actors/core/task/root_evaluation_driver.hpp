#pragma once

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Lets the root of a tree evaluate its model where only the nodes have held-out data: its loss and
/// accuracy are the means over the honest nodes of this process, as among peers. A node that is
/// training at that moment is left out, not waited for.
///
/// For strategies in C++; see actors/core/external for others. Wraps `run.strategies` and sets
/// `run.evaluate`. Every node must be about to adopt the model anyway, and merely does so early.
void let_nodes_evaluate(plan& run);

}  // namespace starling::actors
