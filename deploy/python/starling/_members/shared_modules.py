"""Finds out whether clients train one and the same PyTorch module."""
from __future__ import annotations

import inspect
import sys
from typing import Any, Sequence


def share_a_module(clients: Sequence[Any]) -> bool:
    """Looks at their attributes, and at the variables of `fit` and of the functions it names."""
    torch: Any = sys.modules.get("torch")
    if len(clients) < 2 or not hasattr(torch, "nn"):
        return False
    first, second = (_trained_parameters(one, torch.nn.Module) for one in clients[:2])
    return bool(first & second)


def _trained_parameters(client: Any, module_type: Any) -> set[int]:
    pending = [*getattr(client, "__dict__", {}).values(),
               *(one for base in type(client).__mro__ for one in vars(base).values())]
    seen: set[int] = set()
    found: set[int] = set()
    while pending:
        value = pending.pop()
        if id(value) in seen:
            continue
        seen.add(id(value))
        if issubclass(type(value), module_type):
            found.update(id(one) for one in value.parameters() if one.requires_grad)
        elif inspect.isfunction(value) and "-packages" not in value.__code__.co_filename:
            pending += _variables_of(value)
    return found


def _variables_of(function: Any) -> list[Any]:
    try:
        named = inspect.getclosurevars(function)
    except ValueError:  # a variable has no value yet
        return []
    values = [*named.nonlocals.values(), *named.globals.values()]
    return values + [vars(one).get(name) for one in values if inspect.ismodule(one)
                     for name in function.__code__.co_names]
