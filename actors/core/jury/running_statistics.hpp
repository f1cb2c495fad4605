#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "aggregation/rule.hpp"

// The running statistics of batch normalisation move the same way at every node, and much further
// than the weights. That cancels out in distances, but it dominates cosines and signs: all updates
// look alike, and a reversed one passes for honest.

namespace starling::actors {

/// Whether the rule compares the directions of updates: FoolsGold, FLTrust and SignGuard.
bool compares_directions(const aggregation::rule& rule);

/// Applies `rule` to the trained parameters alone. Each running statistic becomes the median over
/// the updates to which the rule gave weight.
///
/// `statistics`: their positions in the model; `first`: where the updates begin in it.
messages::result<messages::combination, aggregation::rule_error> combine_without_statistics(
    aggregation::rule& rule, std::span<const messages::contribution> updates,
    const aggregation::round_context& context, std::span<const std::size_t> statistics,
    std::size_t first);

}  // namespace starling::actors
