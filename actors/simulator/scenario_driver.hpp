#pragma once

#include "actors/simulator/invariants/run_history.hpp"
#include "actors/simulator/scenario.hpp"
#include "actors/simulator/seed_report.hpp"

namespace starling::actors {

/// Runs the scenario once, on virtual time. An exception ends the run and is part of its history.
[[nodiscard]] run_history run_scenario(const scenario& drawn);

/// Runs the scenario twice, again with an actor that fails, and again from a checkpoint if it has
/// any, and checks all invariants.
[[nodiscard]] seed_report simulate_scenario(const scenario& drawn);

}  // namespace starling::actors
