"""Matches stored or given parameters with a model's entries."""
from __future__ import annotations

from typing import Callable, Mapping, NamedTuple

import numpy as np

from starling._members.returns import require_names, shortened
from starling._members.tensors import Tensor


class Source(NamedTuple):
    """Parameters from outside. `ordered` says whether their order has a meaning."""

    label: str
    tensors: Mapping[str, Tensor]
    ordered: bool
    is_file: bool = False  # that of `start_from`


class Target(NamedTuple):
    """A model: all its entries, those that travel, and the tied ones."""

    tensors: Mapping[str, Tensor]
    shared: list[str]
    aliases: Mapping[str, str]


def is_positional(tensors: Mapping[str, Tensor]) -> bool:
    return set(tensors) == {str(index) for index in range(len(tensors))}


def is_flat(tensors: Mapping[str, Tensor]) -> bool:
    """Earlier releases saved all parameters of Python members as one tensor."""
    return list(tensors) == ["parameters"] and tensors["parameters"].array.ndim == 1


def match(source: Source, target: Target, warn: Callable[[str], None]) -> dict[str, Tensor]:
    """Returns copies with the target's names and dtypes. Raises ValueError if they do not fit."""
    found = {target.aliases.get(name, name): one for name, one in _named(source, target).items()}
    optional = [name for name in target.tensors
                if name not in target.shared and name not in target.aliases]
    require_names([name for name in found if name not in optional], target.shared, source.label)
    missing = [name for name in optional if name not in found]
    if missing:
        warn(f"{source.label} lacks {shortened(missing)}; these keep the first member's values")
    return {name: _converted(found[name], own, f"{source.label}: {name!r}")
            for name, own in target.tensors.items() if name in found}


def _named(source: Source, target: Target) -> Mapping[str, Tensor]:
    found = source.tensors
    floats = [name for name, one in target.tensors.items() if one.is_float]
    selections = [list(target.tensors), target.shared, floats]
    if is_flat(found) and "parameters" not in target.tensors:
        return _split(source, target, selections)
    if set(found) == set(target.tensors) or not (is_positional(found)
                                                 or is_positional(target.tensors)):
        return found
    if not source.ordered and not is_positional(found):
        raise ValueError(f"{source.label} has names but no order, and the client's parameters are "
                         "a list: let get_parameters return a dict with these names")
    values = [found[name] for name in (sorted(found, key=int) if is_positional(found) else found)]
    for names in selections:
        if len(names) == len(values):
            return dict(zip(names, values))
    raise ValueError(f"{source.label} has {len(values)} arrays, but the model has "
                     f"{len(target.tensors)}")


def _split(source: Source, target: Target, selections: list[list[str]]) -> dict[str, Tensor]:
    flat, dtype = source.tensors["parameters"]
    sizes = {name: one.array.size for name, one in target.tensors.items()}
    for names in selections:
        if sum(sizes[name] for name in names) == flat.size:
            parts = np.split(flat, np.cumsum([sizes[name] for name in names])[:-1])
            return {name: Tensor(part.reshape(target.tensors[name].array.shape), dtype)
                    for name, part in zip(names, parts)}
    raise ValueError(f"{source.label} has {flat.size} parameters, but the model has "
                     f"{sum(sizes.values())}")


def _converted(found: Tensor, own: Tensor, label: str) -> Tensor:
    if found.array.shape != own.array.shape:
        raise ValueError(f"{label} has the shape {found.array.shape}, but the model's is "
                         f"{own.array.shape}")
    if found.array.dtype.kind == "c" and own.array.dtype.kind != "c":
        raise ValueError(f"{label} is {found.dtype}, but the model's is {own.dtype}")
    if own.is_integer and found.is_float and has_fractions(found):
        return found.copy()  # of a client that starts with integers and returns floats
    with np.errstate(invalid="ignore"):
        converted = own.with_values(found.array)
    if (np.isnan(found.array) & ~np.isnan(own.array)).any() or (
            np.isinf(converted.array) & np.isfinite(own.array)).any():
        raise ValueError(f"{label} holds numbers that are not finite as {own.dtype}")
    return converted


def has_fractions(tensor: Tensor) -> bool:
    """Whether the values are further from integers than an average of equal ones can be."""
    return not np.allclose(tensor.array, np.rint(tensor.array), rtol=2.0 ** -19, atol=0)
