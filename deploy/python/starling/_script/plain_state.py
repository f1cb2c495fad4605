"""Lets a checkpoint hold objects that have no `state_dict`."""
from __future__ import annotations

import random
import types
from typing import Any

import numpy as np

from starling._script import trees


class PlainState:
    """A dict, list, namespace or array, which is restored in place."""

    def __init__(self, owner: Any) -> None:
        self._owner = vars(owner) if isinstance(owner, types.SimpleNamespace) else owner

    def state_dict(self) -> Any:
        return trees.as_plain(self._owner)

    def load_state_dict(self, state: Any) -> None:
        if trees.from_plain(self._owner, state) is not self._owner:
            raise ValueError(f"it holds something else than the attached {self._owner!r:.60}")


class RandomState:
    """A generator of NumPy or of `random`."""

    def __init__(self, owner: Any) -> None:
        self._owner = owner

    def state_dict(self) -> Any:
        if isinstance(self._owner, np.random.Generator):
            return self._owner.bit_generator.state
        return (getattr(self._owner, "getstate", None) or self._owner.get_state)()

    def load_state_dict(self, state: Any) -> None:
        if isinstance(self._owner, np.random.Generator):
            self._owner.bit_generator.state = state
        else:
            (getattr(self._owner, "setstate", None) or self._owner.set_state)(state)


def with_state_dict(one: Any) -> Any:
    if hasattr(one, "state_dict") and hasattr(one, "load_state_dict"):
        return one
    if isinstance(one, (np.random.Generator, np.random.RandomState, random.Random)):
        return RandomState(one)
    if isinstance(one, (dict, list, np.ndarray, types.SimpleNamespace)):
        return PlainState(one)
    raise TypeError(f"attach: a checkpoint cannot hold a {type(one).__name__} (accepted: objects "
                    "with state_dict and load_state_dict, generators, and a dict, list or array "
                    "that the script changes in place, such as {'step': 0})")
