"""An aggregation rule that is a Python function."""
from __future__ import annotations

from typing import Any, Callable, Sequence

import numpy as np

from starling._members.tensors import to_tensor
from starling.client import Array


class Rule:
    """Calls `function(updates, weights, byzantine)` with the changes of the model."""

    def __init__(self, function: Callable[..., Any], byzantine: int) -> None:
        self._function, self.byzantine = function, byzantine
        self.name = f"{getattr(function, '__name__', type(function).__name__)} (Python)"

    def __call__(self, rows: Sequence[Array], origin: Array, weights: Sequence[float],
                 byzantine: int) -> Array:
        start = origin if origin.size else np.zeros_like(rows[0])
        with np.errstate(over="ignore"):
            updates = np.nan_to_num(np.stack(rows) - start, copy=False)
        change = to_tensor(self._function(updates, np.array(weights), byzantine))
        if change.array.shape != start.shape or not (change.is_float or change.is_integer):
            raise ValueError(f"the rule {self.name} must return numbers of the shape "
                             f"{start.shape}, found {change.dtype} of {change.array.shape}")
        model: Array = (start + change.array).astype(np.float32)
        if not np.isfinite(model).all():
            raise ValueError(f"the rule {self.name} has returned numbers that are not finite")
        return model
