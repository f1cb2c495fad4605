"""A script's model as a client. The script trains between `begin_round` and `end_round`."""
from __future__ import annotations

from typing import Any, Callable, Iterable, Mapping

import numpy as np

from starling._members import state_tree
from starling._members.random_states import generator_states, generators_kept, restore_generators
from starling._members.returns import as_number, named_tensors
from starling.client import Config, NumPyClient, Parameters

Evaluate = Callable[[], Any]


class ScriptClient(NumPyClient):
    """`state` holds the objects that a checkpoint saves."""

    rows = 0  # of the training data, once it is ready for row privacy
    is_private = False
    warn: Callable[[str], None]

    def __init__(self, state: Iterable[Any], evaluate: Evaluate | None) -> None:
        self.state, self.evaluation = list(state), evaluate
        for one in self.state:
            if not (hasattr(one, "state_dict") and hasattr(one, "load_state_dict")):
                raise TypeError(f"attach: a checkpoint cannot hold a {type(one).__name__} "
                                "(accepted: objects with state_dict and load_state_dict)")

    def load(self, parameters: Any) -> None:
        raise NotImplementedError

    def begin_round(self, config: Config) -> None:
        if "gradient_correction" in config or config.get("proximal_mu"):
            raise ValueError("FedProx and SCAFFOLD correct the gradients of a PyTorch optimizer: "
                             "pass one to attach, or remove strategy.kind")

    def end_round(self) -> None:
        """Before the parameters are read."""

    def figures(self) -> Any:
        assert self.evaluation is not None
        return self.evaluation()

    def evaluate(self, parameters: Any, config: Config) -> tuple[Any, int, Mapping[str, Any]]:
        self.load(parameters)
        with generators_kept():
            found = self.figures()
        if not isinstance(found, Mapping) and as_number(found) is None:
            raise TypeError('evaluate must return a dict, such as {"examples": 100, "loss": 0.3}; '
                            f"found {type(found).__name__}")
        figures = dict(found) if isinstance(found, Mapping) else {"loss": found}
        if "examples" not in figures:
            self.warn('evaluate returns no "examples", so the figures of all nodes weigh the same, '
                      "and a site of a federation withholds them")
        return figures.pop("loss", None), figures.pop("examples", 1), figures

    def saved(self) -> dict[str, Any]:
        # In a private run the generators have secret seeds.
        return {"kinds": self._kinds(), "objects": [one.state_dict() for one in self.state],
                "generators": {} if self.is_private else generator_states()}

    def restore(self, saved: Mapping[str, Any]) -> None:
        if saved["kinds"] != self._kinds():
            raise ValueError(f"it was saved with {saved['kinds']}, and the script has attached "
                             f"{self._kinds()}; --start-from continues with others")
        for one, state in zip(self.state, saved["objects"]):
            one.load_state_dict(state)
        restore_generators(saved["generators"])

    def save_state(self) -> bytes:
        return state_tree.encode(self.saved())

    def load_state(self, data: bytes) -> None:
        try:
            self.restore(state_tree.decode(data))
        except (ValueError, KeyError, TypeError) as error:
            raise ValueError(f"the checkpoint does not fit this script: {error}") from error

    def _kinds(self) -> list[str]:
        return [type(one).__name__ for one in self.state]


class ArrayClient(ScriptClient):
    """For a list or dict of arrays."""

    def __init__(self, arrays: Any, state: Iterable[Any], evaluate: Evaluate | None) -> None:
        super().__init__(state, evaluate)
        named_tensors(arrays, "attach")
        self._arrays = arrays

    def get_parameters(self, config: Config) -> Parameters:
        parameters: Parameters = self._arrays
        return parameters

    def load(self, parameters: Any) -> None:
        values = parameters.values() if isinstance(parameters, Mapping) else parameters
        keys = list(self._arrays) if isinstance(self._arrays, dict) else range(len(self._arrays))
        for key, value in zip(keys, values):
            own = self._arrays[key]
            new = parameters[str(key)] if isinstance(parameters, Mapping) else value
            if isinstance(own, np.ndarray) and own.flags.writeable and own.dtype == new.dtype:
                own[...] = new
            else:
                self._arrays[key] = new
