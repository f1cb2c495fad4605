#pragma once

#include "actors/plan/plan.hpp"
#include "actors/reports/run_result.hpp"

namespace starling::actors {

/// Returns what the buckets of `run` protect, and how their sums have gone so far.
[[nodiscard]] secure_aggregation_summary summarise_buckets(const plan& run);

}  // namespace starling::actors
