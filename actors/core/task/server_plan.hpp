#pragma once

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// Plans the server step that the options, `strategy.sharded` or the program ask for. Observed
/// parameters and variates pass it as they are. Members of a mesh in one process that have combined
/// the same take it once, and share its memory.
///
/// Throws: invalid_swarm.
void add_server_step(prepared& out, const plug_ins& own);

/// The parts of the model that are measured and not trained.
std::vector<optimizers::parameter_block> running_statistics_of(const prepared& out,
                                                               const plug_ins& own);

/// Of `strategy.sharded`: what whoever combines does. None where it is off.
std::optional<strategy::adamw> sharded_optimizer(const strategy::gradient& how);
/// … and what is left to each member: one step of length 1 against its gradient.
strategy::gradient unsharded_part(const strategy::gradient& how);

/// Every position in the model that these blocks cover.
std::vector<std::size_t> positions_in(const std::vector<optimizers::parameter_block>& blocks);

}  // namespace starling::actors
