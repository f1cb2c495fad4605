#pragma once

#include <memory>
#include <string>

#include "actors/core/plan/handover.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

/// Why no node can be added to this swarm; empty if some can.
[[nodiscard]] std::string growth_obstacle(const prepared& ready, const plug_ins& own);

/// Prepares the larger swarm. Throws: invalid_swarm.
[[nodiscard]] std::shared_ptr<handover> prepare_growth(swarm_options options, plug_ins own);

/// Once all members of `ended` are gone: completes the plan that goes on.
void take_over(const plan& ended, handover& to);

}  // namespace starling::actors
