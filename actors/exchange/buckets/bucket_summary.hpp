#pragma once

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

/// Returns what the buckets of `run` protect, and how their sums have gone so far.
[[nodiscard]] secure_aggregation_summary summarise_buckets(const plan& run);

/// One sentence for each way in which the sums of this process were not what was meant.
std::vector<std::string> bucket_warnings(const plan& run);

/// Why a run fails whose updates have exceeded the range.
[[nodiscard]] std::string clipping_failure(const plan& run);

}  // namespace starling::actors
