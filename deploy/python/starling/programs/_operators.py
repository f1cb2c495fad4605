"""The tensor operators. docs/reference/programs/operators.md has their types and shapes."""
from __future__ import annotations

import numbers
from typing import Any, Sequence

from starling.programs._values import Value, binary, element_name, operand, pair, record, record_all

_RISK_SETS = ("at_risk", "tied", "tied_before", "not_later")


def _axes(axis: int | Sequence[int] | None) -> Any:
    if axis is None:
        return []
    if isinstance(axis, numbers.Integral):
        return [axis]
    if not axis:
        raise ValueError("axis: expected at least one axis, or None for all")
    return axis


def abs(x: Value) -> Value:
    """The absolute values."""
    return record("abs", x)


def exp(x: Value) -> Value:
    """The exponential function."""
    return record("exp", x)


def log(x: Value) -> Value:
    """The natural logarithm."""
    return record("log", x)


def sqrt(x: Value) -> Value:
    """The square root."""
    return record("sqrt", x)


def floor(x: Value) -> Value:
    """Rounds down, and keeps the element type."""
    return record("floor", x)


def sigmoid(x: Value) -> Value:
    """1 / (1 + exp(-x))."""
    return record("sigmoid", x)


def tanh(x: Value) -> Value:
    """The hyperbolic tangent."""
    return record("tanh", x)


def relu(x: Value) -> Value:
    """x where it is positive, and otherwise 0."""
    return record("relu", x)


def is_nan(x: Value) -> Value:
    """True where x is NaN, as a missing value that was kept is."""
    return record("is_nan", x)


def cast(x: Value, dtype: Any = "float64") -> Value:
    """Converts to float32, float64, int64 or bool."""
    return record("cast", x, element_name(dtype))


def minimum(a: Value | float, b: Value | float) -> Value:
    """The smaller of each pair of numbers."""
    return binary("minimum", a, b)


def maximum(a: Value | float, b: Value | float) -> Value:
    """The larger of each pair of numbers."""
    return binary("maximum", a, b)


def where(condition: Value, then: Value | float, otherwise: Value | float) -> Value:
    """Chooses each number by a boolean."""
    return record("where", condition, operand(then), operand(otherwise))


def total(x: Value, axis: int | Sequence[int] | None = None) -> Value:
    """The sum over these axes, or over all. A sum over rows may leave a site."""
    return record("total", x, _axes(axis))


def max(x: Value, axis: int | Sequence[int] | None = None) -> Value:
    """The maximum over these axes, or over all. One over rows cannot leave a site."""
    return record("max", x, _axes(axis))


def min(x: Value, axis: int | Sequence[int] | None = None) -> Value:
    """The minimum over these axes, or over all. One over rows cannot leave a site."""
    return record("min", x, _axes(axis))


def argmax(x: Value, axis: int) -> Value:
    """The first position of the maximum along an axis other than the rows, as int64."""
    return record("argmax", x, axis)


def argmin(x: Value, axis: int) -> Value:
    """The first position of the minimum along an axis other than the rows, as int64."""
    return record("argmin", x, axis)


def cumsum(x: Value, axis: int) -> Value:
    """The running sum along an axis other than the rows."""
    return record("cumsum", x, axis)


def unsqueeze(x: Value, axis: int) -> Value:
    """Inserts an axis of size 1."""
    return record("unsqueeze", x, axis)


def squeeze(x: Value, axis: int) -> Value:
    """Removes an axis of size 1."""
    return record("squeeze", x, axis)


def matmul(a: Value, b: Value) -> Value:
    """The matrix product `a @ b`. It cannot sum over rows; `cross` does."""
    return record("matmul", a, b)


def cross(a: Value, b: Value) -> Value:
    """AᵀB, the sum over axis 0, of vectors or matrices."""
    return record("cross", a, b)


def sum_by(x: Value, group: Value, groups: int) -> Value:
    """Adds each row of x to the groups that its row of `group` names, from 0 to `groups` - 1."""
    return record("sum_by", x, group, groups)


def risk_sums(x: Value, time: Value, over: str = "at_risk") -> Value:
    """For each row, the sum of x over a set of the site's rows.

    Args:
        over: The rows whose time is the same or later ("at_risk"), the same ("tied"), the same
            and earlier in the table ("tied_before"), or the same or earlier ("not_later").
    """
    if over not in _RISK_SETS:
        raise ValueError(f"over: expected one of {', '.join(_RISK_SETS)}, found {over!r}")
    return record("risk_sums", x, time, _RISK_SETS.index(over))


def solve(a: Value, b: Value) -> Value:
    """The x with `a @ x == b`. All NaN if `a` is singular or an input is not finite."""
    return record("solve", a, b)


def eigh(a: Value) -> tuple[Value, Value]:
    """The ascending eigenvalues of a symmetric matrix, and the eigenvectors as columns."""
    return pair(record_all("eigh", a))


def reshape(x: Value, shape: Sequence[int]) -> Value:
    """Changes the shape. No size is inferred, and `ROWS` or `SITES` must stay first."""
    return record("reshape", x, shape)


def transpose(x: Value, order: Sequence[int] = ()) -> Value:
    """Permutes the axes; by default, reverses them."""
    return record("transpose", x, order)


def concat(parts: Sequence[Value], axis: int) -> Value:
    """Joins values along an axis of fixed size."""
    return record("concat", parts, axis)


def slice(x: Value, axis: int, begin: int, end: int) -> Value:
    """The positions from `begin` to `end` - 1 of an axis of fixed size."""
    return record("slice", x, axis, begin, end)


def split(x: Value, axis: int, parts: int) -> list[Value]:
    """Cuts an axis into parts of equal size."""
    return record_all("split", x, axis, parts)


def pick(x: Value, axis: int, position: int) -> Value:
    """One position of an axis, which is removed."""
    return record("pick", x, axis, position)


def gather(x: Value, positions: Value, axis: int = 0) -> Value:
    """As `numpy.take`. With positions per row, it looks up a value for each row."""
    return record("gather", x, positions, axis)


def gather_elements(x: Value, positions: Value, axis: int) -> Value:
    """As `numpy.take_along_axis`."""
    return record("gather_elements", x, positions, axis)


def scatter_elements(x: Value, positions: Value, updates: Value, axis: int) -> Value:
    """A copy of x with the updates stored as by `numpy.put_along_axis`."""
    return record("scatter_elements", x, positions, updates, axis)


def mean(x: Value, axis: int | Sequence[int] | None = None) -> Value:
    """The mean over these axes, or over all. One over rows may leave a site."""
    return record("mean", x, _axes(axis))


def coarsen(x: Value, group: Value) -> list[Value]:
    """For each value, the bounds and the mean of an interval that passes the site's cell rule."""
    return record_all("coarsen", x, group)


def small_cells(cell: Value, groups: int, categories: int) -> Value:
    """A table with 1 for each count that the site withholds."""
    return record("small_cells", cell, groups, categories)


def small_groups(x: Value, group: Value, groups: int) -> Value:
    """As `sum_by`, with 1 for each sum that the site withholds."""
    return record("small_groups", x, group, groups)
