"""Least squares on the rows of all sites, from the weighted mean of the sites' moments.

Numbers travel as float32, which would lose the variance of a column such as a year. So each round
takes the moments around the last round's means, and of the last round's residuals: iterative
refinement.
"""
from __future__ import annotations

import dataclasses
from typing import Any, Mapping

import numpy as np

from starling.client import Array

COLUMNS_MAX = 2000  # their moments are 16 MB
_COUNTING_NODES = 64
_BLOCK_ROWS = 4096
_NOISE = 1e-6  # some roundings of a float32
_FIRST_ROUND_VARIANCE_MIN = 1e-3  # as a share of the mean square: four digits remain


@dataclasses.dataclass(frozen=True)
class Moments:
    """Means over rows of weight w, with x = inputs - x_origin and r = targets - y_origin - slope x.

    Shape: d columns, m targets.
    """

    x_origin: Array  # d; the same at all sites, as are the next two
    y_origin: Array  # m
    slope: Array  # m, d
    w: Array  # a scalar
    x: Array  # d
    r: Array  # m
    xx: Array  # d, d
    rx: Array  # m, d
    #: One over a site's rows, at its node's place. Weighted by rows, that is one over all rows.
    row_share: Array

    @classmethod
    def zeros(cls, columns: int, targets: int) -> Moments:
        shapes: list[int | tuple[int, ...]] = [
            columns, targets, (targets, columns), (), columns, targets, (columns, columns),
            (targets, columns), _COUNTING_NODES]
        return cls(*(np.zeros(shape) for shape in shapes))

    @classmethod
    def of_arrays(cls, arrays: Mapping[str, Any]) -> Moments:
        return cls(*(np.asarray(arrays[f"moments.{one.name}"], np.float64)
                     for one in dataclasses.fields(cls)))

    def arrays(self) -> dict[str, Array]:
        return {f"moments.{name}": np.asarray(one) for name, one in vars(self).items()}

    def is_empty(self) -> bool:
        return not self.w > 0

    def means(self) -> tuple[Array, Array]:
        """Of the inputs and the targets."""
        if self.is_empty():
            return self.x_origin, self.y_origin
        x = self.x / self.w
        return self.x_origin + x, self.y_origin + self.slope @ x + self.r / self.w

    def imprecise_column(self) -> int | None:
        """One whose variance needs a second round."""
        if self.is_empty() or self.x_origin.any():
            return None
        square = np.diag(self.xx) / self.w
        variance = square - (self.x / self.w) ** 2
        found = np.flatnonzero(variance < _FIRST_ROUND_VARIANCE_MIN * square)
        return int(found[0]) if found.size else None

    def equivalent_rows(self) -> tuple[Array, Array, Array]:
        """Returns few inputs, targets and weights with the same fit as the rows of all sites."""
        if not self.row_share.max() > 0:
            raise ValueError(f"the pooled fit needs rows at one of the first {_COUNTING_NODES} "
                             "nodes, which count all rows")
        x, r = self.x / self.w, self.r / self.w
        covariance = self.xx / self.w - np.outer(x, x)
        with_targets = self.rx / self.w - np.outer(r, x) + self.slope @ covariance
        varies = np.diag(covariance) > _NOISE * np.diag(self.xx) / self.w
        scale = np.sqrt(np.where(varies, np.diag(covariance), 1))
        values, vectors = np.linalg.eigh(
            covariance * np.outer(varies / scale, varies / scale))
        kept = values > _NOISE
        values, vectors, count = values[kept], vectors[:, kept].T, 2 * kept.sum() + 1
        # A pair of rows for each principal axis, and one at the mean.
        length = np.sqrt(values * count / 2)[:, np.newaxis]
        inputs = length * vectors * scale * varies
        targets = length / values[:, np.newaxis] * (vectors @ (with_targets / scale).T)
        mean_x, mean_y = self.means()
        return (np.vstack([mean_x + inputs, mean_x - inputs, mean_x]),
                np.vstack([mean_y + targets, mean_y - targets, mean_y]),
                np.full(count, self.w / self.row_share.max() / count))


def moments_of_site(inputs: Any, targets: Array, weights: Array, node: int, last: Moments,
                    slope: Array) -> Moments:
    """`last` is the swarm's mean of the round before, and `slope` its fit."""
    x_origin, y_origin, slope = (one.astype(np.float32).astype(np.float64)
                                 for one in (*last.means(), slope))
    rows, sums = len(targets), Moments.zeros(len(x_origin), len(y_origin))
    for first in range(0, rows, _BLOCK_ROWS):
        block = slice(first, first + _BLOCK_ROWS)
        x = (inputs[block].toarray() if hasattr(inputs, "toarray") else inputs[block]) - x_origin
        r = targets[block] - y_origin - x @ slope.T
        w = weights[block] / rows
        for total, part in ((sums.w, w.sum()), (sums.x, w @ x), (sums.r, w @ r),
                            (sums.xx, x.T * w @ x), (sums.rx, r.T * w @ x)):
            total += part
    sums.row_share[node:node + 1] = 1 / rows
    return dataclasses.replace(sums, x_origin=x_origin, y_origin=y_origin, slope=slope)
