#pragma once

#include "actors/core/plan/handles_actor.hpp"

namespace starling::actors {

/// Spawns the actor that serves the plan's `device` on a thread of its own, and connects the queue
/// to it. If the device fails, so does the run.
void spawn_device_actor(const wiring& wires);

}  // namespace starling::actors
