#pragma once

#include <span>

namespace starling::optimizers {

/// A = V diag(λ) Vᵀ of a symmetric matrix, by LAPACK's divide and conquer.
///
/// `matrix`: d × d by rows, of which the upper triangle is read. Overwrites `vectors` (d × d by
/// rows; eigenvector k is column k) and `values` (d, ascending). Returns whether it converged: no
/// for what is not finite. Errors: of each eigenvalue about 2⁻⁵³ of the largest, so that smaller
/// ones may come out negative. Cost:   O(d³).
bool symmetric_eigen(std::span<const double> matrix, std::span<double> vectors,
                     std::span<double> values);

}  // namespace starling::optimizers
