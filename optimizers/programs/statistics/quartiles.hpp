#pragma once

#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

/// Records bounds on the quartiles of each group and column, as R and NumPy define them by default.
/// `lower` and `upper` bound each value, as `coarsen` does, and `counts` is [groups, columns] at
/// the centre.
///
/// Returns [groups, 2, 3 + percentiles, columns]: the lower bounds, then the upper ones. NaN is no
/// bound.
value record_quartiles(const value& lower, const value& upper, const value& group,
                       const value& counts, const std::vector<double>& percentiles = {});

}  // namespace starling::programs
