#pragma once

#include <span>

#include "aggregation/kernels/rows.hpp"
#include "aggregation/kernels/workers.hpp"

namespace starling::aggregation::kernels {

/// sum[k] += Σ factors[i] · (row i[k] - origin[k]), clamped to what a float holds.
///
/// Each change is taken in double before it is scaled, and `sum` is added last, because a factor
/// may be vast. The changes are added to +0 in the order of the rows.
///
/// Shape:  a factor for each row of sum.size() floats; an empty origin is zero.
/// The same bits on every instruction set and for any number of threads.
/// Cost:   O(n d) time; a strip of the rows per thread where they are mixed.
void add_changes(const rows& all, std::span<const double> factors, std::span<const float> origin,
                 std::span<float> sum, const workers& threads);

}  // namespace starling::aggregation::kernels
