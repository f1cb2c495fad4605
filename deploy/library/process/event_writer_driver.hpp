#pragma once

#include <functional>

#include "actors/core/reports/run_event.hpp"

namespace starling::deploy {

/// Returns a function that writes each event as a line, from any thread. Programs that this one
/// starts do not inherit the descriptor. Throws: invalid_swarm, for `--events`.
std::function<void(const run_event&)> event_writer(int descriptor);

}  // namespace starling::deploy
