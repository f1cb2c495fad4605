#pragma once

#include <cstddef>
#include <span>

namespace starling::aggregation::kernels {

// Means over the values of each column that have a change mark (messages/types/change_mark.hpp).
// On entry, `out` holds the result over all values. Each row has out.size() floats.

/// The weighted mean, marked. Where no marked value has weight, `out` only loses its mark.
void marked_mean(std::span<const float* const> rows, std::span<const double> weights,
                 std::span<float> out);

/// The mean without up to `dropped_max` values at each end, but of one or two at least. Fewer than
/// 2 f + 1 values are filled up with the value in `out`. It is marked if more than f values are.
void marked_rank_mean(std::span<const float* const> rows, std::size_t byzantine,
                      std::size_t dropped_max, std::span<float> out);

}  // namespace starling::aggregation::kernels
