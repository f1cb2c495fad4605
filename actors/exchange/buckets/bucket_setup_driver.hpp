#pragma once

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Gives a plan with secure aggregation its buckets, and keys from the operating system's entropy.
///
/// Masks cancel exactly, so no result depends on that entropy: virtual time stays reproducible.
void add_buckets(plan& run);

/// Settles the model that all nodes start from: node 0's, if the plan names none.
///
/// Throws: invalid_swarm unless the buckets of `run` can sum that model.
void settle_bucket_model(plan& run);

}  // namespace starling::actors
