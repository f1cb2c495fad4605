#pragma once

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

// Gives clients with a model of their own what the library's learners have where updates are
// exchanged. These functions throw invalid_swarm.

/// Makes `start` the first model of all clients. Making one of another size throws runtime_error.
void start_clients_from(messages::tensor start, plug_ins& own);

/// Where the settings need a common first model or its names, and `own` lacks them, takes them from
/// the client of `node`. Returns whether that has become the first model.
bool ask_first_client(const swarm_options& options, messages::node_id node, plug_ins& own);

/// Adds row privacy, SCAFFOLD, personal layers and the section `exchange` to `run.strategies`.
/// Afterwards `own.running_statistics` refers to what travels.
void add_client_exchange(plan& run, plug_ins& own);

}  // namespace starling::actors
