#pragma once

#include "actors/core/plan/prepared.hpp"

// What nodes that look for the least value of an objective work on.

namespace starling::actors {

/// Whether there is an objective, not only a model.
bool optimises(const swarm_options& o, const plug_ins& own);

/// Particles look at each proposal for themselves: where no rule was asked for, it is `best`.
void choose_best(swarm_options& o, const plug_ins& own);

/// Plans a particle or a walker for each node. Throws: invalid_swarm.
void add_searchers(prepared& out, const plug_ins& own);

/// Only what a strategy can write down can be gone on with, or move. Throws: invalid_swarm.
void check_state(plan& run, const plug_ins& own);

/// Checks the settings that adaptive gossip needs, as `prepare` does. Throws: invalid_swarm.
void check_adaptive(const plan& run);

}  // namespace starling::actors
