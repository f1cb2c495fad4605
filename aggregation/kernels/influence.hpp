#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "aggregation/kernels/nearest_mean.hpp"
#include "aggregation/kernels/rows.hpp"

namespace starling::aggregation::kernels {

// Each row's part in a mean that keeps some values of each column, summed over the chosen columns.
//
// A column is worth the mean distance of its kept values from the origin, which is zero if empty.
// It is worth nothing where the first `proposals` stored rows agree. Equal values share a part.
//
// Cost: O(c n log n) time for c columns, O(c n²) where rows are mixed.

/// For `rank_mean`.
std::vector<double> influence_on_ranks(const rows& all, std::size_t proposals,
                                       std::span<const std::size_t> chosen,
                                       std::span<const float> origin, centre_ranks kept);

/// For `nearest_mean`.
std::vector<double> influence_on_nearest(const rows& all, std::size_t proposals,
                                         std::span<const std::size_t> chosen,
                                         std::span<const float> origin, centre_ranks centre,
                                         std::size_t keep);

}  // namespace starling::aggregation::kernels
