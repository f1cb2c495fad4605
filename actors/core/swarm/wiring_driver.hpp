#pragma once

#include <memory>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/plan/run_settings.hpp"

namespace starling::actors {

/// Spawns the links that all members share. The caller adds the other actors.
std::shared_ptr<wiring> make_wiring(actor_owner& owner, const std::shared_ptr<const plan>& shared,
                                    const run_settings& settings);

/// Ends all actors of the run, and waits for them. It may be called again.
void take_down(const wiring& wires);

}  // namespace starling::actors
