#pragma once

// The tensor operators of a program. Each records the ONNX operator (version 17) that its comment
// names. Shapes broadcast as in NumPy, except that two values with the row axis are aligned on it:
// [rows, 3] * [rows] multiplies each row by its number. Element types never change by themselves.

#include <cstdint>
#include <utility>

#include "optimizers/programs/recorder/graph.hpp"

namespace starling::programs {

/// Add, Sub, Mul, Div, Neg. Division of int64 rounds towards zero.
value operator+(const operand& a, const operand& b);
value operator-(const operand& a, const operand& b);
value operator*(const operand& a, const operand& b);
value operator/(const operand& a, const operand& b);
value operator-(const operand& a);
/// Less, Greater, GreaterOrEqual, Equal; And, Or, Not.
value operator<(const operand& a, const operand& b);
value operator>(const operand& a, const operand& b);
value operator<=(const operand& a, const operand& b);
value operator>=(const operand& a, const operand& b);
value equal(const operand& a, const operand& b);
value operator&(const operand& a, const operand& b);
value operator|(const operand& a, const operand& b);
value operator!(const operand& a);
/// Pow, Min, Max, Where.
value pow(const operand& base, const operand& exponent);
value minimum(const operand& a, const operand& b);
value maximum(const operand& a, const operand& b);
value where(const value& condition, const operand& then, const operand& otherwise);

/// Abs, Exp, Log, Sqrt, Floor, Sigmoid, Tanh, Relu, IsNaN, Cast.
value abs(const value& x, source_line at = source_line::here());
value exp(const value& x, source_line at = source_line::here());
value log(const value& x, source_line at = source_line::here());
value sqrt(const value& x, source_line at = source_line::here());
value floor(const value& x, source_line at = source_line::here());
value sigmoid(const value& x, source_line at = source_line::here());
value tanh(const value& x, source_line at = source_line::here());
value relu(const value& x, source_line at = source_line::here());
value is_nan(const value& x, source_line at = source_line::here());
value cast(const value& x, element to = element::float64, source_line at = source_line::here());

/// ReduceSum, ReduceMax, ReduceMin over these axes, or over all. The axes are removed.
value total(const value& x, const sizes& axes = {}, source_line at = source_line::here());
value max(const value& x, const sizes& axes = {}, source_line at = source_line::here());
value min(const value& x, const sizes& axes = {}, source_line at = source_line::here());
/// ReduceMean. One over rows may leave a site, as a sum may.
value mean(const value& x, const sizes& axes = {}, source_line at = source_line::here());
/// ArgMax, ArgMin: the first position, as int64. CumSum. None of them along the row axis.
value argmax(const value& x, std::int64_t axis, source_line at = source_line::here());
value argmin(const value& x, std::int64_t axis, source_line at = source_line::here());
value cumsum(const value& x, std::int64_t axis, source_line at = source_line::here());

/// MatMul. It does not sum over the row axis; `cross` does.
value matmul(const value& a, const value& b, source_line at = source_line::here());
/// Cross: AᵀB over axis 0. Shape: [n, p] or [n], and [n, q] or [n], give [p, q], [p], [q] or [].
value cross(const value& a, const value& b, source_line at = source_line::here());
/// SumBy, with the attribute `groups`: adds row i of `x`, [n] or [n, k], to each group that row i
/// of `group`, int64 [n] or [n, m], names. Gives [groups] or [groups, k]. A number outside
/// 0 … groups - 1 names no group.
value sum_by(const value& x, const value& group, std::int64_t groups,
             source_line at = source_line::here());
/// Which rows a risk sum includes: the attribute `over`, 0 to 3.
enum class risk_set : std::uint8_t {
  at_risk,      ///< Those whose time is the same or later.
  tied,         ///< Those whose time is the same.
  tied_before,  ///< Those whose time is the same and that come earlier in the table.
  not_later     ///< Those whose time is the same or earlier.
};
/// RiskSums(x, time): for each row, the sum of `x`, [n] or [n, k], over its set. `time` is [n].
value risk_sums(const value& x, const value& time, risk_set over = risk_set::at_risk,
                source_line at = source_line::here());
/// Coarsen: divides each group's values of `x`, [n] or [n, k], into intervals that pass the site's
/// cell rule. Gives each value's lower bound, upper bound and interval mean; NaN in too small a
/// group.
values coarsen(const value& x, const value& group, source_line at = source_line::here());
/// SmallCells: [groups, categories], with 1 for each count that the site withholds. `cell` is
/// int64[n].
value small_cells(const value& cell, std::int64_t groups, std::int64_t categories,
                  source_line at = source_line::here());
/// SmallGroups: as `sum_by`, with 1 for each sum that the site withholds.
value small_groups(const value& x, const value& group, std::int64_t groups,
                   source_line at = source_line::here());

/// Solve: x with A x = b, for [p, p] and [p] or [p, q]. All NaN if A is singular or not finite.
value solve(const value& a, const value& b, source_line at = source_line::here());
/// Eigh: the eigenvalues of a symmetric matrix in ascending order, and the eigenvectors as columns,
/// each with its largest entry positive.
std::pair<value, value> eigh(const value& a, source_line at = source_line::here());

/// Reshape. A symbolic axis 0 stays first: pass `rows_axis` or `sites_axis` there.
value reshape(const value& x, sizes shape, source_line at = source_line::here());
/// Unsqueeze, Squeeze, Transpose (reversed if `order` is empty), Concat, Slice, Split (equal
/// parts).
value unsqueeze(const value& x, std::int64_t axis, source_line at = source_line::here());
value squeeze(const value& x, std::int64_t axis, source_line at = source_line::here());
value transpose(const value& x, const sizes& order = {}, source_line at = source_line::here());
value concat(const values& parts, std::int64_t axis, source_line at = source_line::here());
value slice(const value& x, std::int64_t axis, std::int64_t begin, std::int64_t end,
            source_line at = source_line::here());
values split(const value& x, std::int64_t axis, std::size_t parts,
             source_line at = source_line::here());
/// Gather with one fixed position; the axis is removed.
value pick(const value& x, std::int64_t axis, std::int64_t position,
           source_line at = source_line::here());
/// Gather, GatherElements, ScatterElements. `gather(table, positions)` looks up a value per row.
value gather(const value& x, const value& positions, std::int64_t axis = 0,
             source_line at = source_line::here());
value gather_elements(const value& x, const value& positions, std::int64_t axis,
                      source_line at = source_line::here());
value scatter_elements(const value& x, const value& positions, const value& updates,
                       std::int64_t axis, source_line at = source_line::here());
/// Range: int64 0 … count - 1. `graph::full` records ConstantOfShape, and loops record Identity.
value range(graph& owner, std::int64_t count, source_line at = source_line::here());

}  // namespace starling::programs
