#pragma once

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// The bytes that one node holds while it minimises `run.objective`: its population, and the points
/// that it exchanges.
double search_bytes_per_node(const plan& run);

}  // namespace starling::actors
