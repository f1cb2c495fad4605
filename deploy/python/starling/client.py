"""The base class of clients that train in Python."""
from __future__ import annotations

import math
from typing import Any, Mapping, Sequence, Union

import numpy as np

Array = np.ndarray[Any, Any]
Config = Mapping[str, Any]
Parameters = Union[Sequence[Array], Mapping[str, Array]]


class NumPyClient:
    """A client that trains on its own data. It has the methods of Flower's NumPyClient.

    Parameters are a list of arrays or a dict of arrays by name. `fit` and `evaluate` receive the
    form, shapes and dtypes that `get_parameters` returned, and may change the arrays in place.

    `config` has "round" (from 1), "node", and whatever `Swarm.train` was given as `config`.

    Clients run on several threads, but the methods of one client never run at the same time.

    Attributes:
        supports: The settings that the client applies itself; a swarm with any other is rejected.
            With "fedprox", `fit` gets config["proximal_mu"] under `strategy.kind: fedprox`. With
            "label_flip", an adversary's `fit` gets config["flip_labels"] = True under that attack.
    """

    supports: frozenset[str] = frozenset()

    def get_parameters(self, config: Config) -> Parameters:
        """Returns the initial parameters. All nodes start from the first client's.

        A client may leave it out if `Swarm.train` is given `initial_parameters` or `start_from`.

        Args:
            config: Has "round", which is 0, and "node".

        Returns:
            A list of arrays, or a dict of arrays by name: floats, integers or booleans.
        """
        raise NotImplementedError(f"{type(self).__name__} does not define get_parameters")

    def fit(self, parameters: Any, config: Config) -> tuple[Parameters, int, Mapping[str, Any]]:
        """Trains for one round.

        Args:
            parameters: The model to start from.
            config: The round, the node and other settings.

        Returns:
            The new parameters, the number of training examples, which weights them, and metrics
            by name. A metric appears in the history as "train_" and its name, so "loss" is the
            round's training loss.
        """
        raise NotImplementedError(f"{type(self).__name__} does not define fit")

    def evaluate(self, parameters: Any, config: Config) -> tuple[float, int, Mapping[str, Any]]:
        """Evaluates a model on held-out data. By default a client has none.

        Args:
            parameters: The model to evaluate.
            config: The round, the node and other settings.

        Returns:
            The mean loss, the number of examples, and metrics by name, such as "accuracy". The
            swarm's metrics are means weighted by examples; a client with 0 is left out.
        """
        return math.nan, 0, {}

    def save_state(self) -> bytes:
        """Returns what a checkpoint should hold besides the parameters, such as optimizer state.

        A client that has no such state can return b"". One that does not define this method gets
        a warning when its run is resumed.
        """
        return b""

    def load_state(self, data: bytes) -> None:
        """Restores the state when a run is resumed. It is not called for an empty state.

        Args:
            data: What `save_state` returned. It comes from a file, so do not unpickle it.
        """

    def to_client(self) -> NumPyClient:
        """Returns the client itself, so that code written for Flower can keep this call."""
        return self


Client = NumPyClient
