#pragma once

#include <memory>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// What is minimised; also what is learned where that is a model's loss. Throws: invalid_swarm.
std::shared_ptr<const optimizers::objective> objective_of(prepared& out, const plug_ins& own);

/// Both throw invalid_swarm.
plan plan_shared_search(swarm_options options, const plug_ins& own, const run_context& context);
prepared prepare_shared_search(swarm_options options, const plug_ins& own);

void reject_with_shared_search(std::vector<incompatibility>& rows);
void warn_with_shared_search(std::vector<incompatibility>& rows);

}  // namespace starling::actors
