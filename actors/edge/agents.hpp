#pragma once

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// Plans a `stand_in` for each of `radio.agents`, and has their nodes propose what those bring.
///
/// Throws: invalid_swarm where firmware, the radio or the law cannot do what the swarm asks.
learner_factory with_agents(prepared& out, learner_factory learner);

}  // namespace starling::actors
