#pragma once

#include <memory>

#include "actors/core/plan/handles_actor.hpp"
#include "actors/core/plan/run_settings.hpp"

namespace starling::actors {

/// Spawns the links that all members share. The caller adds the other actors.
std::shared_ptr<wiring> make_wiring(caf::actor_system& system,
                                    const std::shared_ptr<const plan>& shared,
                                    const run_settings& settings);

/// Ends all actors of the run.
void take_down(caf::actor_system& system, const wiring& wires, const supervisor_handle& supervisor,
               bool virtual_time);

}  // namespace starling::actors
