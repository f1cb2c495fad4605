#pragma once

#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

/// Prepares a host's run. Before that the hosts compare the data that they take for one copy, agree
/// on how to read data that are each host's own, and give trainers one starting model.
///
/// Throws: invalid_swarm; runtime_error where hosts with their own data do not come.
void prepare_host(run_state& state, swarm_options to_run, actors::plug_ins own);

/// Sets `state.host` for a prepared run that has not met the other hosts yet. Throws:
/// invalid_swarm.
void complete_host(run_state& state);

}  // namespace starling::deploy
