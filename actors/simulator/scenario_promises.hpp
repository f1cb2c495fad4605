#pragma once

#include "actors/simulator/invariants/promise_invariants.hpp"
#include "actors/simulator/scenario.hpp"

namespace starling::actors {

/// What Starling promises for a swarm with these settings and faults.
run_promises promises_of(const scenario& drawn);

}  // namespace starling::actors
