#pragma once

#include <span>
#include <vector>

#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

// Operators with which a program keeps its cells large enough. The site gives them its smallest
// cell in the attribute `smallest`, and still checks each sum. See
// docs/reference/programs/operators.md.

/// If all but fewer than `smallest` of the values are equal, how many differ; else 0. NaN is
/// skipped.
std::size_t rows_singled_out(std::span<const double> values, std::size_t smallest);

/// Coarsen(x, group): the lower bound, upper bound and mean of each value's interval. Cost: O(n log
/// n).
std::vector<onnx_tensor> coarsen_operation(const onnx_call& call);
/// SmallCells(cell): 1 for each cell of a table of counts that must be withheld.
std::vector<onnx_tensor> small_cells_operation(const onnx_call& call);
/// SmallGroups(x, group): 1 for each group and column whose sums must be withheld.
std::vector<onnx_tensor> small_groups_operation(const onnx_call& call);

}  // namespace starling::optimizers
