#pragma once

namespace starling::actors {

struct wiring;

/// Spawns the actor that owns each channel of the run's gateway, and connects the gateway to them.
void spawn_radio_links(const wiring& wires);

}  // namespace starling::actors
