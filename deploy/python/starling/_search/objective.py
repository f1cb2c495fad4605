"""Calls the user's objective, and checks what it returns."""
from __future__ import annotations

from typing import Any, Callable, Mapping, Sequence

import numpy as np

from starling._search.variables import Variables
from starling.client import Array


class Objective:
    """Returns a float, or a flat array with the value and the constraints of each point in turn."""

    def __init__(self, function: Callable[[Any], Any], variables: Variables,
                 constraints: Sequence[str], batched: bool) -> None:
        self._function, self._variables, self._batched = function, variables, batched
        self._outputs = ("value", *constraints)

    def __call__(self, argument: Any) -> float | Array:
        if self._variables.labelled:
            for point in argument if self._batched else [argument]:
                self._variables.restored(point)
        found = self._function(argument)
        if isinstance(found, float) and len(self._outputs) == 1 and not self._batched:
            return found
        if not self._batched:
            return self._of_one(found)
        count = len(argument)
        if isinstance(found, Mapping):
            found = _numbers(self._in_order(found)).T
        elif isinstance(found, (list, tuple)):
            found = [self._in_order(one) if isinstance(one, Mapping) else one for one in found]
        table = _numbers(found)
        fits = (table.size == count if len(self._outputs) == 1
                else table.shape == (count, len(self._outputs)))
        if not fits:
            raise ValueError(f"a batched objective is given {count} points and gives back as many "
                             f"values; expected {self._expected()} for each, found the shape "
                             f"{table.shape}")
        return table.ravel()

    def _of_one(self, found: Any) -> Array:
        row = _numbers(self._in_order(found) if isinstance(found, Mapping) else found).ravel()
        if row.size != len(self._outputs):
            raise ValueError(f"the objective has returned {row.size} numbers; expected "
                             f"{self._expected()}. Name further outputs in `constraints`")
        return row

    def _in_order(self, found: Mapping[str, Any]) -> list[Any]:
        if missing := [name for name in self._outputs if name not in found]:
            raise ValueError(f"the objective has returned a dict without {missing[0]!r}; "
                             f"expected {self._expected()}")
        return [found[name] for name in self._outputs]

    def _expected(self) -> str:
        return "one number" if len(self._outputs) == 1 else ", ".join(self._outputs)


def _numbers(found: Any) -> Array:
    if isinstance(found, (list, tuple)):
        return np.array([_numbers(one) for one in found])
    if found is None or isinstance(found, (str, bytes)):
        raise TypeError(f"the objective has returned {found!r:.60}; expected a number")
    if hasattr(found, "detach"):  # a tensor may need gradients, or be on another device
        found = found.tolist()
    if np.iscomplexobj(found):
        raise TypeError("the objective has returned a complex number; expected a real one")
    if isinstance(found, np.ma.MaskedArray):
        return np.where(found.mask, np.nan, np.asarray(found, dtype=np.float64))
    return np.asarray(found, dtype=np.float64)
