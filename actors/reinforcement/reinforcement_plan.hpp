#pragma once

#include "actors/plan/prepared.hpp"

namespace starling::actors {

/// Plans a reinforcement learner for each node, and the evaluation of their policies.
/// Throws: invalid_swarm.
void add_reinforcement_learners(prepared& out, const plug_ins& own);

}  // namespace starling::actors
