"""Converts between Gymnasium's spaces and the flat numbers of a policy."""
from __future__ import annotations

import importlib
import json
import math
from typing import Any, Iterator

import numpy as np

from starling.client import Array

STATES_MAX = 10_000  # with more, each part of a state is encoded by itself


def import_gymnasium() -> Any:
    try:
        return importlib.import_module("gymnasium")
    except ImportError as error:
        raise ImportError("this environment needs Gymnasium: pip install gymnasium") from error


def _layout(space: Any) -> Any:
    kinds = import_gymnasium().spaces
    if isinstance(space, kinds.Dict):
        return {str(name): _layout(part) for name, part in space.items()}
    if isinstance(space, kinds.Tuple):
        return [_layout(part) for part in space]
    if isinstance(space, kinds.Box):
        return f"Box{list(space.shape)}" + (f"/{space.high.max()}" * (space.dtype == np.uint8))
    sizes = (getattr(space, name) for name in ("n", "nvec", "start") if hasattr(space, name))
    return f"{type(space).__name__}{[np.asarray(one).tolist() for one in sizes]}"


def _in_order(space: Any, layout: Any) -> Any:
    kinds = import_gymnasium().spaces
    if isinstance(space, kinds.Dict):
        names = {str(name): name for name in space}
        return kinds.Dict([(names[name], _in_order(space[names[name]], part))
                           for name, part in layout.items()])
    if isinstance(space, kinds.Tuple):
        return kinds.Tuple(_in_order(*pair) for pair in zip(space, layout))
    return space


def layout_of(environment: Any) -> str:
    """Names the parts of both spaces, in the order in which a policy has their numbers."""
    return json.dumps([_layout(environment.observation_space), _layout(environment.action_space)])


def spaces_of(environment: Any, layout: str, owner: str) -> tuple[Observations, Actions]:
    """Returns the environment's spaces with their keys in the order of `layout`."""
    spaces, wanted = (environment.observation_space, environment.action_space), json.loads(layout)
    for space, part in zip(spaces, wanted):
        if _layout(space) != part:
            raise ValueError(f"{owner} does not fit {space}: it has {part}")
    return Observations(_in_order(spaces[0], wanted[0])), Actions(_in_order(spaces[1], wanted[1]))


class _Space:
    """A space as the list of its leaves: those parts that are neither tuples nor dicts."""

    def __init__(self, space: Any) -> None:
        self._kinds = import_gymnasium().spaces
        self._space = space
        self._leaves = list(self._split(space, space))
        ranges = [self._range(leaf) for leaf in self._leaves]
        known = [one for one in ranges if one is not None]
        finite = known if len(known) == len(ranges) else []
        # The first value and the number of values of each integer; empty if any part is real.
        self._starts = np.array([x for starts, _ in finite for x in np.ravel(starts)], np.int64)
        self._counts = [int(x) for _, counts in finite for x in np.ravel(counts)]

    def _split(self, space: Any, value: Any) -> Iterator[Any]:
        if isinstance(space, self._kinds.Dict):
            for name, part in space.items():
                yield from self._split(part, value[name])
        elif isinstance(space, self._kinds.Tuple):
            for index, part in enumerate(space):
                yield from self._split(part, value[index])
        else:
            yield value

    def _range(self, leaf: Any) -> tuple[Any, Any] | None:
        if isinstance(leaf, self._kinds.Discrete):
            return leaf.start, leaf.n
        if isinstance(leaf, self._kinds.MultiDiscrete):
            return leaf.start, leaf.nvec
        if isinstance(leaf, self._kinds.MultiBinary):
            return np.zeros(leaf.shape), np.full(leaf.shape, 2)
        return None


class Observations(_Space):
    """A small finite space becomes one-hot. Any other is flattened, and bytes are scaled to 0…1."""

    def __init__(self, space: Any) -> None:
        super().__init__(space)
        if not space.is_np_flattenable:
            raise ValueError(f"the observation space {space} has no fixed size")
        states = math.prod(self._counts)
        self.discrete = bool(self._counts) and (states <= STATES_MAX or len(self._counts) == 1)
        self.size: int = states if self.discrete else int(self._kinds.flatdim(space))
        self._is_array = isinstance(space, self._kinds.Box) and space.dtype != np.uint8

    def unscaled_range(self) -> str:
        """Returns declared bounds that are far from −1…1, if there are any."""
        for leaf in self._leaves:
            if isinstance(leaf, self._kinds.Box) and leaf.dtype != np.uint8:
                for low, high in zip(leaf.low.ravel().tolist(), leaf.high.ravel().tolist()):
                    largest = max(-low, high)  # a huge one stands for "unbounded"
                    if 100 < largest < 1e7 or 3 < max(low, -high) <= largest < 1e7:
                        return f"{low:g} to {high:g}"
        return ""

    def encode(self, observation: Any) -> Array:
        if self._is_array:
            return np.asarray(observation, np.float32).ravel()
        values = list(self._split(self._space, observation))
        if not self.discrete:
            return np.concatenate([self._flatten(*pair) for pair in zip(self._leaves, values)])
        digits = np.concatenate([np.ravel(value) for value in values]) - self._starts
        if not all(digit in range(count) for digit, count in zip(digits.tolist(), self._counts)):
            raise ValueError(f"the observation {observation!r:.60} is not in {self._space}")
        code = np.zeros(self._counts, np.float32)
        code[tuple(digits.astype(np.int64))] = 1
        return code.ravel()

    def _flatten(self, leaf: Any, value: Any) -> Array:
        flat = np.array(self._kinds.flatten(leaf, value), np.float32)
        if isinstance(leaf, self._kinds.Box) and leaf.dtype == np.uint8:
            flat /= max(1, int(leaf.high.max()))
        return flat


class Actions(_Space):
    """A finite space is enumerated, and boxes are joined into one continuous action."""

    def __init__(self, space: Any) -> None:
        super().__init__(space)
        self.count = math.prod(self._counts) if self._counts else 0
        if self.count > STATES_MAX:
            raise ValueError(f"the action space {space} has more than {STATES_MAX} actions")
        boxes = [] if self.count else self._leaves
        if not all(isinstance(leaf, self._kinds.Box) for leaf in boxes):
            raise ValueError(f"the action space {space} must consist only of boxes, or only of "
                             "Discrete, MultiDiscrete and MultiBinary spaces")
        self.low = np.array([x for box in boxes for x in box.low.ravel()], np.float32)
        self.high = np.array([x for box in boxes for x in box.high.ravel()], np.float32)

    def checked_mask(self, mask: Any) -> Array:
        allowed = np.asarray(mask, bool)
        if allowed.shape != (self.count,) or not allowed.any():
            raise ValueError(f"the action mask is {mask!r:.60}; expected {self.count} booleans "
                             'that allow an action, as from info["action_mask"] or action_masks()')
        return allowed

    def of_index(self, index: int) -> Any:
        if isinstance(self._space, self._kinds.Discrete):
            return index + int(self._space.start)
        digits = np.array(np.unravel_index(index, self._counts)) + self._starts
        return self._join(self._space, iter(digits))

    def of_values(self, values: Array) -> Any:
        return self._join(self._space, iter(values))

    def _join(self, space: Any, numbers: Iterator[Any]) -> Any:
        if isinstance(space, self._kinds.Dict):
            return {name: self._join(part, numbers) for name, part in space.items()}
        if isinstance(space, self._kinds.Tuple):
            return tuple(self._join(part, numbers) for part in space)
        if isinstance(space, self._kinds.Discrete):
            return int(next(numbers))
        values = np.fromiter(numbers, np.float64, math.prod(space.shape)).reshape(space.shape)
        if isinstance(space, self._kinds.Box):  # float32 may have rounded a bound outwards
            values = np.clip(values, space.low, space.high)
        return np.asarray(values if space.dtype.kind == "f" else np.rint(values), space.dtype)
