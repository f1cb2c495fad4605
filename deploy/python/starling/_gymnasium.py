"""Presents Gymnasium environments to the runtime."""
from __future__ import annotations

import functools
import inspect
import json
import math
import weakref
from typing import Any, Callable, Iterator, Mapping

import numpy as np

from starling._spaces import import_gymnasium, layout_of, spaces_of

_STEPS_WITHOUT_LIMIT = 1000
_SEEDS = 2**32  # many environments pass the seed on to generators of 32 bits
_REWARD_MAX = float(np.finfo(np.float32).max)


def _checked_reward(reward: Any) -> float:
    try:
        number = float(reward.item() if isinstance(reward, np.ndarray) else reward)
    except (TypeError, ValueError):
        number = math.nan
    if not abs(number) <= _REWARD_MAX:
        raise ValueError(f"the environment returned the reward {reward!s:.60}; "
                         "expected one number that is finite in float32")
    return number


def _normalising_wrappers(environment: Any) -> Iterator[str]:
    gymnasium = import_gymnasium()
    kinds = gymnasium.wrappers.NormalizeObservation, gymnasium.wrappers.NormalizeReward
    while isinstance(environment, gymnasium.Wrapper):
        if isinstance(environment, kinds) and getattr(environment, "update_running_mean", True):
            yield type(environment).__name__
        environment = environment.env


def action_mask_of(environment: Any, info: Any) -> Any:
    if isinstance(info, Mapping) and "action_mask" in info:
        return info["action_mask"]
    try:
        masks = environment.get_wrapper_attr("action_masks")
    except AttributeError:
        return None
    return masks()


def step_limit(environment: Any, warn: Callable[[str], None]) -> int:
    try:
        return int(environment.get_wrapper_attr("_max_episode_steps"))
    except AttributeError:
        warn(f"the environment has no time limit, so episodes are truncated after "
             f"{_STEPS_WITHOUT_LIMIT} steps; wrap it in gymnasium.wrappers.TimeLimit, or "
             "set environment.max_steps if you name it by its id")
        return _STEPS_WITHOUT_LIMIT


def _takes_node(make: Callable[..., Any]) -> bool:
    try:
        first = next(iter(inspect.signature(make).parameters.values()), None)
    except (TypeError, ValueError):
        return False
    return first is not None and first.default is first.empty and first.kind < first.VAR_POSITIONAL


class Adapter:
    """One instance, as python_environment_driver.cpp calls it. Arrays are bytes of float32."""

    def __init__(self, environment: Any, layout: str, warn: Callable[[str], None]) -> None:
        self._environment = environment
        self._warn = warn
        self.close = weakref.finalize(self, environment.close)
        self._layout = layout
        self._info: Any = None
        self._observations, self._actions = spaces_of(environment, layout, "the first environment")
        if bounds := self._observations.unscaled_range():
            warn(f"an observation ranges from {bounds}, and networks learn poorly from numbers far "
                 "outside -1 to 1; wrap the environment in gymnasium.wrappers.RescaleObservation")

    def spec(self) -> dict[str, Any]:
        registered = self._environment.spec
        return {"name": registered.id if registered else type(self._environment.unwrapped).__name__,
                "observations": self._observations.size,
                "discrete_states": self._observations.discrete,
                "actions": self._actions.count,
                "action_low": self._actions.low.tobytes(),
                "action_high": self._actions.high.tobytes(),
                "max_steps": step_limit(self._environment, self._warn),
                "layout": self._layout,
                "target_return": registered and registered.reward_threshold,
                "replayable": self._environment.metadata.get(
                    "replayable", not (registered and registered.nondeterministic))}

    def reset(self, seed: int) -> bytes:
        returned = self._environment.reset(seed=seed % _SEEDS)
        if not (isinstance(returned, tuple) and len(returned) == 2):
            raise TypeError("the environment's reset must return (observation, info)")
        self._info = returned[1]
        return self._encode(returned[0])

    def step(self, index: int, values: bytes) -> tuple[bytes, float, bool, bool, bool | None]:
        action = (self._actions.of_values(np.frombuffer(values, np.float32)) if values
                  else self._actions.of_index(index))
        returned = self._environment.step(action)
        if not (isinstance(returned, tuple) and len(returned) == 5):
            raise TypeError("the environment's step must return "
                            "(observation, reward, terminated, truncated, info)")
        observation, reward, terminated, truncated, info = returned
        reward = _checked_reward(reward)
        if not hasattr(info, "get"):
            raise TypeError(f"the environment returned the info {info!r:.60}; expected a dict")
        self._info = info
        success = info.get("is_success")
        return (self._encode(observation), reward, bool(terminated), bool(truncated),
                None if success is None else bool(success))

    def _encode(self, observation: Any) -> bytes:
        numbers = self._observations.encode(observation)
        if numbers.size != self._observations.size or not np.isfinite(numbers).all():
            raise ValueError(f"the environment returned the observation {observation!r:.60}; "
                             f"expected {self._observations.size} finite numbers")
        return numbers.tobytes()

    def action_mask(self) -> bytes:
        return self._actions.checked_mask(action_mask_of(self._environment, self._info)).tobytes()


class Adapters:
    """Creates an adapter around a new environment whenever it is called."""

    def __init__(self, make: Callable[..., Any], warn: Callable[[str], None],
                 resumes: bool = False) -> None:
        self._resumes = resumes
        self._make: Callable[[int], Any] = make if _takes_node(make) else lambda node: make()
        self._layout = ""
        self._warn = warn
        self._seen: weakref.WeakValueDictionary[int, Any] = weakref.WeakValueDictionary()
        self._open: weakref.WeakSet[Adapter] = weakref.WeakSet()

    def __call__(self, node: int = 0) -> Adapter:
        environment = self._make(node)
        if not isinstance(environment, import_gymnasium().Env):
            raise TypeError(f"environment: expected a gymnasium.Env, found {environment!r:.60}")
        if id(environment.unwrapped) in self._seen:
            raise ValueError("environment: the function must return a new environment each time, "
                             "because nodes and evaluations play separate episodes")
        self._seen[id(environment.unwrapped)] = environment.unwrapped
        for name in _normalising_wrappers(environment):
            text = (f"{name} keeps separate statistics in each instance, and they are not saved, "
                    "so the policy will not repeat the reported return; scale by fixed numbers, or "
                    "set its update_running_mean to False")
            if not self._resumes:
                raise ValueError(f"environment: {text}")
            self._warn(text)
        self._layout = self._layout or layout_of(environment)
        adapter = Adapter(environment, self._layout, self._warn)
        self._open.add(adapter)
        return adapter

    def close(self) -> None:
        for adapter in list(self._open):
            adapter.close()


def adapters_for(make: Callable[..., Any] | None, swarm: Mapping[str, Any],
                 warn: Callable[[str], None], resumes: bool = False) -> Adapters | None:
    """Returns the environments of the user's function, or those that `swarm` names, if any."""
    named = swarm.get("gymnasium")
    if named and make:
        raise ValueError("environment: the swarm names one already; remove either")
    if named:
        make = functools.partial(_make_registered, *named)
    return Adapters(make, warn, resumes) if make else None


def _make_registered(name: str, max_steps: int, kwargs: str) -> Any:
    gymnasium = import_gymnasium()
    if ":" in name:  # Gymnasium would import it, and a guest gets its swarm file from others
        raise ValueError(f"environment.id: {name!r} names a module; import that yourself, and "
                         "give only the part after the colon")
    try:
        return gymnasium.make(name, **{"max_episode_steps": max_steps or None,
                                       **json.loads(kwargs)})
    except TypeError as error:
        raise ValueError(f"environment.kwargs: {error}") from error
    except gymnasium.error.Error as error:
        raise ValueError(f"environment.id: {error}") from error
