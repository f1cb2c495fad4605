#pragma once

#include "actors/plan/plan.hpp"

namespace starling::actors {

/// Lets the root of a tree evaluate its model where only the nodes have held-out data: its loss and
/// accuracy are the means over the honest nodes of this process, as among peers. A node that is
/// training at that moment is left out, not waited for.
///
/// Wraps `run.strategies` and sets `run.evaluate`. `stateless`: `adopt` only stores the model, so a
/// node can try any model and go back. Otherwise every node must be about to adopt the model
/// anyway, and merely does so early.
void let_nodes_evaluate(plan& run, bool stateless);

}  // namespace starling::actors
