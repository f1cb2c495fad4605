#pragma once

// The operators of the domain `starling` that need their whole inputs.

#include <vector>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

/// RiskSums(x, time): for each row, the sum of x over the rows whose time is the same or later
/// (attribute `over` = 0), the same (1), the same and earlier in the table (2), or the same or
/// earlier (3). A row whose time is NaN is in no set, and its own sum is NaN. A third input
/// restricts each set to the row's stratum, and a fourth has the time at which each row looks,
/// instead of its own.
///
/// Cost: O(n log n).
std::vector<onnx_tensor> risk_sums_operation(const onnx_call& call);

/// Solve(A, b), by LU decomposition of the equilibrated matrix with iterative refinement. All NaN
/// where an input is not finite or A is singular to working precision.
std::vector<onnx_tensor> solve_operation(const onnx_call& call);

/// Eigh(A): the eigenvalues in ascending order, and the eigenvectors as columns, each with its
/// entry of largest magnitude positive. Reads the upper triangle. All NaN where that is not finite.
std::vector<onnx_tensor> eigh_operation(const onnx_call& call);

/// Concordance(score, time, stratum, event): for each event, how many rows of its stratum outlast
/// it with a lower score (an equal one counts half), and how many outlast it. Cost: O(n log n).
std::vector<onnx_tensor> concordance_operation(const onnx_call& call);

}  // namespace starling::optimizers
