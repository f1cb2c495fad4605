"""Checks what a client's methods return."""
from __future__ import annotations

import math
from typing import Any, Callable, Iterable, Mapping, Sequence

import numpy as np

from starling._members import tensor_format
from starling._members.tensors import Tensor, to_tensor


def named_tensors(parameters: Any, source: str) -> dict[str, Tensor]:
    """Returns a mapping's arrays by name, and those of a sequence as "0", "1", ..."""
    if isinstance(parameters, Mapping):
        items = [(str(name), value) for name, value in parameters.items()]
    elif isinstance(parameters, Iterable) and not isinstance(parameters, (str, bytes)) \
            and getattr(parameters, "ndim", 1) > 0:
        items = [(str(index), value) for index, value in enumerate(parameters)]
    else:
        raise TypeError(f"{source}: expected a list of arrays or a dict of arrays by name, "
                        f"found {type(parameters).__name__}")
    found = {}
    for name, value in items:
        try:
            found[name] = tensor = to_tensor(value)
        except (TypeError, ValueError) as error:
            raise TypeError(f"{source}: {name!r} is not an array: {error}") from error
        if not (tensor.is_float or tensor.is_integer) or name == tensor_format.METADATA:
            raise TypeError(f"{source}: {name!r} has the dtype {tensor.dtype} "
                            "(accepted: floats, integers and booleans)")
    return found


def in_order(parameters: Any, names: Sequence[str], shapes: Sequence[tuple[int, ...]],
             by_name: bool, source: str) -> list[Tensor]:
    """Returns the arrays in the order of `names`. Raises ValueError if they do not fit."""
    found = named_tensors(parameters, source)
    if by_name and isinstance(parameters, Mapping):
        require_names(found, names, source)
        found = {name: found[name] for name in names}
    found_shapes = [one.array.shape for one in found.values()]
    if found_shapes != list(shapes):
        first = next((f"; the first that differs is {name!r}, with {a} instead of {b}"
                      for name, a, b in zip(names, found_shapes, shapes) if a != b), "")
        raise ValueError(f"{source} gives back arrays of {shortened(found_shapes)}, "
                         f"not of {shortened(shapes)}{first}")
    return list(found.values())


def require_names(found: Iterable[str], expected: Iterable[str], source: str) -> None:
    have, want = dict.fromkeys(found), dict.fromkeys(expected)
    faults = [f"{what} {shortened(names)}" for what, names in (
        ("missing", [name for name in want if name not in have]),
        ("unexpected", [name for name in have if name not in want])) if names]
    if faults:
        raise ValueError(f"{source}: the names do not match the model's: {', '.join(faults)}")


def shortened(items: Sequence[Any], count_max: int = 6) -> str:
    more = f" and {len(items) - count_max} more" if len(items) > count_max else ""
    return f"{list(items[:count_max])}{more}"


def triple(returned: Any, first: str, source: str) -> tuple[Any, int, Mapping[str, Any]]:
    """Checks (first, examples, metrics)."""
    if not isinstance(returned, (tuple, list)) or len(returned) != 3:
        found = type(returned).__name__
        if isinstance(returned, (tuple, list)):
            found += f" of {len(returned)}"
        raise TypeError(f"{source} must return ({first}, number of examples, dict of metrics), "
                        f"found {found}")
    value, examples, metrics = returned
    count = as_number(examples)
    if count is None or not 0 <= count < 2 ** 53 or not count.is_integer():
        raise ValueError(f"{source}: the number of examples must be a whole number, at least 0, "
                         f"found {examples!r:.60}")
    if metrics is not None and not isinstance(metrics, Mapping):
        raise TypeError(f"{source}: the metrics must be a dict of numbers by name, "
                        f"found {type(metrics).__name__}")
    return value, int(count), metrics or {}


def as_number(value: Any) -> float | None:
    """Returns None unless `value` is one real number, in whatever type."""
    if isinstance(value, (str, bytes, complex, np.complexfloating)):
        return None
    try:
        return float(value.item() if hasattr(value, "item") else value)
    except (TypeError, ValueError, RuntimeError, OverflowError):
        return None


def summed_arrays(metrics: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Returns the metrics that are arrays of 2 to 4,096 finite numbers, in their JSON form."""
    found = {}
    for name, value in metrics.items():
        if isinstance(value, (list, tuple)) or getattr(value, "ndim", 0) > 0:
            try:
                array = to_tensor(value).array
            except (TypeError, ValueError, RuntimeError):
                continue
            if array.dtype.kind in "fiub" and 1 < array.size <= 4096 and np.isfinite(array).all():
                found[str(name)] = {"shape": array.shape,
                                    "values": array.astype(float).ravel().tolist()}
    return found


def numeric_metrics(metrics: Mapping[str, Any], method: str, warn: Callable[[str], None]
                    ) -> dict[str, float]:
    """Leaves out what cannot be averaged. None and NaN mean that a member has no value."""
    found = {}
    for name, value in metrics.items():
        number = as_number(value)
        if number is None and value is not None:
            warn(f"the metric {name!r} of {method} is left out: it is a {type(value).__name__}, "
                 "and only numbers can be averaged; evaluate may also return arrays of up to 4,096 "
                 "finite numbers, which are summed")
        elif number is not None and not math.isnan(number):
            found[str(name)] = number
    return found
