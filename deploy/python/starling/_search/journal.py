"""The columns of `Result.evaluations`."""
from __future__ import annotations

from typing import Any, Mapping, Sequence

import numpy as np

from starling.client import Array

_STATUSES = np.array(["ok", "failed", "timed_out"])


def columns_of(rows: Array, constraints: Sequence[str],
               variables: Mapping[str, tuple[bool, Sequence[Any]]]) -> dict[str, Array]:
    """A row has the status, the seconds, the outputs, and the point with each choice's index."""
    status, seconds, *numbers = rows.T
    columns = {"status": _STATUSES[status.astype(int)],
               **dict(zip(("value", *constraints, *variables), numbers)), "run_seconds": seconds}
    for name, (is_integer, levels) in variables.items():
        if levels:
            is_uniform = len({isinstance(one, str) for one in levels}) == 1
            choices = np.array(levels, dtype=None if is_uniform else object)
            indices = columns[name] if len(levels) > 1 else np.zeros(len(rows))  # a fixed number
            columns[name] = choices[indices.astype(int)]
        elif is_integer:
            columns[name] = columns[name].astype(np.int64)
    return columns
