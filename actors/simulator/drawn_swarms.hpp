#pragma once

#include <cstddef>
#include <cstdint>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

/// Loss, duplication, reordering and delay; one time in four also a partition of nodes 0 and 1.
[[nodiscard]] link::emulation draw_links(messages::random_source& random);

/// Slow, absent and crashing nodes.
[[nodiscard]] fault_options draw_faults(messages::random_source& random, std::size_t nodes,
                                        std::uint64_t rounds);

/// A topology of 4 to 16 nodes and a round policy, with both of the above. It leaves the task and
/// all other features at their defaults.
[[nodiscard]] swarm_options draw_swarm(std::uint64_t seed);

}  // namespace starling::actors
