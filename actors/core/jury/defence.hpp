#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Replaces `rule::automatic` in the plan's options by a defence that suits its `live.terms`.
///
/// Throws: invalid_swarm, with the values that would work, where some aggregation may get fewer
///         than 2 f + 1 updates.
void choose_defence(plan& run);

/// The nodes whose models and reports count when hosts agree: none of a guest or an observer.
std::size_t nodes_of_sites(const swarm_options& options);

/// One sentence for each rule of the run that cannot keep the bound that its settings suggest.
std::vector<std::string> defence_warnings(const plan& run);

/// One sentence for each way in which a defence that keeps its bound may leave hosts no result.
std::vector<std::string> defence_warnings_on_hosts(const plan& run);

}  // namespace starling::actors
