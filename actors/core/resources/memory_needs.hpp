#pragma once

#include <cstddef>

#include "actors/core/plan/plan.hpp"

// Each throws invalid_swarm, with the key and both amounts, where the memory is not there.

namespace starling::actors {

/// The actors of the nodes, before any has worked.
void require_memory_for_nodes(const swarm_options& options);

/// One model of so many parameters, and its gradient.
void require_memory_for_model(const swarm_options& options, std::size_t parameters);

/// Reinforcement learners, each of which grows to `bytes_each`.
void require_memory_for_learners(const swarm_options& options, std::uint64_t bytes_each);

/// An update, or a population of points, of `run.dimension` for each node that works in a round.
void require_memory_for_round(const plan& run);
/// The one population of a shared search.
void require_memory_for_population(const swarm_options& options, std::size_t dimension);

}  // namespace starling::actors
