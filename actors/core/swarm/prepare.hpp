#pragma once

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

struct run_context;

/// Checks the options against each other, loads the data, divides it, and makes the plan of a run.
/// The bounds of single values are the swarm file's business, see deploy/config/keys.
///
/// Throws: invalid_swarm, with the key that is to blame and what would be legal.
prepared prepare(swarm_options options, plug_ins own = {});

/// The first part of that, which needs no data: the graph and the rules, checked against the
/// compatibility table as far as `context` is known. Throws: invalid_swarm.
plan plan_swarm(swarm_options options, const plug_ins& own, const run_context& context);

// Steps of the above, for modules that make a plan of their own.

/// Completes the list of adversaries, and checks the numbers of nodes in the options.
void place_and_check_nodes(swarm_options& options, const plug_ins& own, const topology& graph);
/// After the server step.
void add_shard_owners(plan& run, const plug_ins& own);

}  // namespace starling::actors
