#pragma once

#include "actors/simulator/scenario.hpp"
#include "actors/simulator/seed_report.hpp"

namespace starling::actors {

/// A shared search over mixed variables, with faults and liars, in one process or on hosts.
[[nodiscard]] scenario draw_search(std::uint64_t seed);

/// Runs the scenario twice. A synchronous one must also ask for the points of an undisturbed run.
[[nodiscard]] seed_report simulate_search(const scenario& drawn);

}  // namespace starling::actors
