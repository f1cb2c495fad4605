#pragma once

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

/// Passes the update of each node through `own.stages`. Throws: invalid_swarm.
void add_round_stages(plan& run, const plug_ins& own);

}  // namespace starling::actors
