"""Aggregation rules on arrays, without a swarm."""
from __future__ import annotations

import numbers
from typing import Any

import numpy as np

from starling import _native
from starling._inputs import as_float32
from starling._members.settings import to_text
from starling._section import keywords_of
from starling.client import Array

_OWN_KEYWORDS = ("rule", "byzantine", "before", "trusted", "threads", "seed")
_KEYS_OF_RUNS = ("changes", "detect", "verify", "weights", "reputation", "by_loss")
_BYZANTINE_MAX = 1_000_000
_THREADS_MAX = 1024


def aggregate(updates: Any, rule: str = "mean", byzantine: int = 0, *,
              before: tuple[str, ...] = (), trusted: int | None = None, threads: int = 1,
              seed: int = 7, **settings: Any) -> Array:
    """Aggregates updates with an aggregation rule.

    Args:
        updates: One row for each node: an array or tensor of any real dtype, or a list of rows.
            A row with NaN or an infinite value is left out.
        rule: A value of `aggregation.rule`, such as "median", "trimmed_mean" or "krum".
        byzantine: How many rows may come from adversaries.
        before: Steps before the rule, in order: "nnm", "bucketing", "clipping" or "arc".
        trusted: The row that "monna" and "fltrust" compare the others with.
        threads: How many threads compute; the result does not depend on it.
        seed: For rules and steps that use randomness.
        **settings: Other keys of the section `aggregation`, such as `norm_max`.

    Returns:
        A float32 array as long as one row.

    Raises:
        TypeError: A keyword is unknown. The exception is also a ValueError.
        ValueError: The updates are not a matrix of numbers, a value is not accepted, or the rule
            needs more rows to tolerate `byzantine` adversaries.

    Example:
        >>> aggregate([[1, 2], [1, 4], [99, 3]], rule="median")
        array([1., 3.], dtype=float32)
    """
    rows = as_float32(updates, "updates")
    if rows.ndim != 2 or len(rows) == 0:
        raise ValueError("updates: expected a matrix with one row for each member, found the "
                         f"shape {rows.shape}")
    _check_count("byzantine", byzantine, _BYZANTINE_MAX)
    _check_count("threads", threads, _THREADS_MAX)
    if trusted is not None:
        _check_count("trusted", trusted, len(rows) - 1)
    steps = [before] if isinstance(before, str) else list(before or ())
    section = {"rule": rule, **({"before": steps} if steps else {}), **settings}
    text = to_text({"seed": seed, "aggregation": section}, beside_file=False)
    with keywords_of("aggregate", _OWN_KEYWORDS, "aggregation", settings, _KEYS_OF_RUNS):
        combined, _weights = _native.aggregate(rows, text, byzantine, trusted, threads)
    return np.array(combined)


def _check_count(name: str, value: object, maximum: int) -> None:
    if not isinstance(value, numbers.Integral):
        raise TypeError(f"{name}: expected a whole number, found {value!r}")
    if not 0 <= int(value) <= maximum:
        raise ValueError(f"{name}: expected a whole number from 0 to {maximum}, found {value}")
