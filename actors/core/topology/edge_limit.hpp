#pragma once

#include <cstddef>
#include <cstdint>

#include "actors/core/topology/topology.hpp"

namespace starling::actors {

/// As `make_topology`, for a swarm that is to run. A computed graph takes no memory, but every edge
/// carries messages in every round.
///
/// Errors: those of `make_topology`; more than `edges_max` edges.
topology_result make_runnable_topology(const starling::topology::options& options,
                                       std::size_t nodes, std::uint64_t seed);

}  // namespace starling::actors
