#pragma once

#include "actors/simulator/scenario.hpp"
#include "actors/simulator/seed_report.hpp"

namespace starling::actors {

/// A tiny transformer in one to three pipelines, with faults, in one process or on hosts.
[[nodiscard]] scenario draw_pipelines(std::uint64_t seed);

/// Runs the scenario twice. A single pipeline must also end with the bits of an undisturbed run.
[[nodiscard]] seed_report simulate_pipelines(const scenario& drawn);

}  // namespace starling::actors
