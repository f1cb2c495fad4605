"""Policies that reinforcement learning has saved."""
from __future__ import annotations

import json
import math
import os
import warnings
from typing import Any

import numpy as np

from starling._gymnasium import action_mask_of, step_limit
from starling._members import tensor_file
from starling._members.keywords import whole_number
from starling._spaces import layout_of, spaces_of
from starling.client import Array
from starling.model import Model


class Policy:
    """A saved policy that acts in a Gymnasium environment, without exploration.

    Args:
        path: A run's `report` folder or its model.safetensors. Except for a decision
            transformer, the exported .onnx file works too.
        environment: An environment with the spaces that the policy was trained on. The keys of a
            `Dict` are matched by name.

    Raises:
        RuntimeError: The file is missing, damaged or not a model.
        ValueError: The policy does not fit the environment's spaces.
    """

    def __init__(self, path: str | os.PathLike[str], environment: Any) -> None:
        path = os.fspath(path)
        with warnings.catch_warnings():
            warnings.filterwarnings("ignore", ".*trained with action masks")
            self._model = Model(path)
        self._classes = self._model.classes
        self._environment = environment
        metadata = {} if path.endswith(".onnx") else tensor_file.read(path).metadata
        self._shape: dict[str, Any] = json.loads(metadata.get("policy", "{}"))
        layout = self._shape.get("spaces") or layout_of(environment)
        if "spaces" not in self._shape and "{" in layout:
            warnings.warn(f"{path} does not name its spaces, so the keys of a Dict must have the "
                          "order that they had in training", stacklevel=2)
        self._observations, self._actions = spaces_of(environment, layout, path)
        discrete = self._observations.discrete
        if self._shape.get("discrete_states", discrete) != discrete:
            raise ValueError(f"{path} does not fit {environment.observation_space}")
        self.reset()
        try:
            answer = self._model.predict(self._inputs(np.zeros(self._observations.size)))
        except ValueError as error:
            raise ValueError(f"{path} does not fit {environment.observation_space}") from error
        if (len(self._classes) != self._actions.count or not self._has_same_bounds()
                or np.size(answer) != max(1, self._actions.low.size)):
            raise ValueError(f"{path} does not fit {environment.action_space}")
        self.reset()

    def reset(self, target_return: float | None = None) -> None:
        """Begins an episode. Only a decision transformer needs this.

        Args:
            target_return: The return to aim for. Default: that of the training run.
        """
        trained = float(self._shape.get("target_return", 0))
        self._remaining = trained if target_return is None else target_return
        self._step = 0
        self._previous_action = np.zeros(self._actions.count)
        self._context = np.zeros((self._shape.get("context", 0),
                                  2 + self._observations.size + self._actions.count))

    def act(self, observation: Any, reward: float | None = None, *, action_mask: Any = None) -> Any:
        """Chooses an action.

        Args:
            observation: As the environment returned it.
            reward: That of the previous action. Only a decision transformer needs it.
            action_mask: Which actions are allowed. Needed after `strategy.action_mask`.

        Returns:
            An element of the environment's action space.

        Raises:
            ValueError: The observation is invalid or not finite, or a needed reward is missing.
        """
        seen = self._observations.encode(observation)
        if not np.isfinite(seen).all():
            raise ValueError(f"the observation {observation!r:.60} is not finite")
        if self._context.size and self._step > 0:
            if reward is None:
                raise ValueError("a decision transformer needs the previous action's reward, "
                                 "or reset() before a new episode")
            self._remaining -= reward
        if action_mask is not None or self._shape.get("action_mask"):
            allowed = self._actions.checked_mask(action_mask)
            shares = self._model.probabilities(self._inputs(seen))[0] * allowed
            if not shares.any() and allowed.sum() > 1:
                raise ValueError("the allowed actions score too far below the others to be ranked")
            answer: Any = [self._classes[int(np.argmax(np.where(allowed, shares, -1)))]]
        else:
            answer = self._model.predict(self._inputs(seen))
        self._step += 1
        if not self._classes:
            values = np.ravel(answer)
            if (values < self._actions.low).any() or (values > self._actions.high).any():
                raise ValueError("the policy was trained with other bounds for its actions")
            return self._actions.of_values(values)
        index = self._classes.index(answer[0])
        self._previous_action[:] = np.arange(self._actions.count) == index
        return self._actions.of_index(index)

    def evaluate(self, episodes: int = 100, *, seed: int = 0) -> dict[str, float]:
        """Plays episodes in the environment, with the seeds from `seed` on.

        Returns:
            The mean `return`, its `return_standard_error`, and the mean `episode_length`.
        """
        world, steps = self._environment, 0
        limit = step_limit(world, warnings.warn)
        returns = np.zeros(whole_number("episodes", episodes, 2, 10**8))
        for episode in range(episodes):
            self.reset()
            (observation, info), reward = world.reset(seed=seed + episode), None
            for _ in range(limit):
                mask = action_mask_of(world, info) if self._shape.get("action_mask") else None
                action = self.act(observation, reward, action_mask=mask)
                observation, reward, terminated, truncated, info = world.step(action)
                returns[episode] += np.asarray(reward).item()
                steps += 1
                if terminated or truncated:
                    break
        self.reset()
        return {"return": float(returns.mean()), "episode_length": steps / episodes,
                "return_standard_error": float(returns.std(ddof=1)) / math.sqrt(episodes)}

    def _has_same_bounds(self) -> bool:
        """An .onnx file does not list them. An infinite bound is stored as null."""
        bounds = {"action_low": self._actions.low, "action_high": self._actions.high}
        return all(self._shape[name] == [x if np.isfinite(x) else None for x in given.tolist()]
                   for name, given in bounds.items() if name in self._shape)

    def _inputs(self, seen: Array) -> Array:
        if not self._context.size:
            return seen.reshape(1, -1)
        self._context[:-1] = self._context[1:]
        self._context[-1] = [self._remaining, self._step, *seen, *self._previous_action]
        return self._context.reshape(1, -1)
