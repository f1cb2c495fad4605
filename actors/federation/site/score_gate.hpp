#pragma once

#include "actors/federation/site/site_scores.hpp"

namespace starling::actors::federation {

/// Every count in the result rests on no row or on at least `smallest_cell`, unless it has noise.
/// Neighbouring bins are merged to that end, and other parts are withheld whole.
score_counts release_scores(const site_scores& scores, std::size_t smallest_cell);

/// Adds masks that cancel in the sum over all `sites`. A withheld part becomes random, so that the
/// sum never is of fewer sites; a site without a row withholds all. A site signs one result for a
/// run, so no mask is used twice.
///
/// Paper: Bonawitz et al., "Practical Secure Aggregation", CCS 2017, without dropouts.
score_counts masked_scores(score_counts counts, const std::string& run,
                           const messages::agreement_pair& own,
                           const std::vector<messages::agreement_key>& sites);

}  // namespace starling::actors::federation
