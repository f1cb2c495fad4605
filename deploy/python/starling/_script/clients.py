"""A script's model as a client. The script trains between `begin_round` and `end_round`."""
from __future__ import annotations

from typing import Any, Callable, Iterable, Mapping

import numpy as np

from starling._members import state_tree
from starling._members.random_states import generator_states, generators_kept, restore_generators
from starling._members.returns import as_number, named_tensors
from starling._script import trees
from starling._script.plain_state import with_state_dict
from starling.client import Config, NumPyClient, Parameters

Evaluate = Callable[[], Any]


class ScriptClient(NumPyClient):
    """`state` holds the objects that a checkpoint saves."""

    rows = 0  # of the training data, once it is ready for row privacy
    is_private = False
    open_round = 0  # whose code after `submit` has not run yet
    warn: Callable[[str], None]
    reject: Callable[[str], None]

    def __init__(self, state: Iterable[Any], evaluate: Evaluate | None) -> None:
        self.state, self.evaluation = list(map(with_state_dict, state)), evaluate

    def load(self, parameters: Any) -> None:
        raise NotImplementedError

    def check(self, place: Mapping[str, Any]) -> None:
        """Before round 1."""
        if place["saves"]:
            try:
                state_tree.encode(self.attached_states())
            except Exception as error:
                raise TypeError(f"attach: an object cannot be saved: {error}") from error

    def attached_states(self) -> Any:
        return [one.state_dict() for one in self.state]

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
        return {"kinds": self._kinds(), "objects": self.attached_states(),
                "open_round": self.open_round,
                "generators": {} if self.is_private else generator_states()}

    def restore(self, saved: Mapping[str, Any]) -> None:
        if saved["kinds"] != self._kinds():
            raise ValueError(f"it was saved with {saved['kinds']}, and the script has attached "
                             f"{self._kinds()}; --start-from continues with others")
        for one, state in zip(self.state, saved["objects"]):
            one.load_state_dict(state)
        restore_generators(saved["generators"])
        self.open_round = int(saved.get("open_round", 0))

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
    """For a list or dict of arrays, or of containers of them."""

    def __init__(self, arrays: Any, state: Iterable[Any], evaluate: Evaluate | None) -> None:
        super().__init__(state, evaluate)
        self._arrays = arrays
        named_tensors(self.get_parameters({}), "attach")

    def tree(self) -> Any:
        return self._arrays

    def get_parameters(self, config: Config) -> Parameters:
        found = dict(trees.leaves(tree := self.tree()))
        is_flat_list = isinstance(tree, list) and list(found) == list(map(str, range(len(tree))))
        return list(found.values()) if is_flat_list else found

    def load(self, parameters: Any) -> None:
        self.tree_with(parameters)

    def tree_with(self, parameters: Any) -> Any:
        named = named_tensors(parameters, "parameters")
        return trees.with_leaves(self.tree(), lambda name: named[name].array)


class WeightsClient(ArrayClient):
    """For an object with `get_weights` and `set_weights`."""

    def tree(self) -> Any:
        return self._arrays.get_weights()

    def load(self, parameters: Any) -> None:
        self._arrays.set_weights(self.tree_with(parameters))


class KerasVariables:
    """Those of a model that are no weights, such as dropout's seeds, and its optimizers'."""

    def __init__(self, model: Any, optimizers: list[Any]) -> None:
        self._model, self._optimizers = model, optimizers

    def _variables(self) -> list[Any]:
        model, weights = self._model, set(map(id, self._model.weights))
        optimizers = list(filter(None, self._optimizers or [getattr(model, "optimizer", None)]))
        for one in optimizers:
            if not one.built:
                one.build(model.trainable_variables)
        return [one for owner in (model, *optimizers) for one in owner.variables
                if id(one) not in weights]

    def state_dict(self) -> Any:
        return [np.array(one.numpy()) for one in self._variables()]

    def load_state_dict(self, state: Any) -> None:
        for one, value in zip(self._variables(), state, strict=True):
            one.assign(value)


class KerasClient(ArrayClient):
    """The names tell the runtime which weights are running statistics."""

    def __init__(self, model: Any, state: Iterable[Any], evaluate: Evaluate | None) -> None:
        if not model.weights:
            raise ValueError("attach: the model has no weights yet; call its build first")
        optimizers = [one for one in state if hasattr(one, "apply_gradients")]
        others = [one for one in state if not hasattr(one, "apply_gradients")]
        super().__init__(model, [KerasVariables(model, optimizers), *others], evaluate)

    def tree(self) -> Any:
        return {f"{number}.{one.name}": one for number, one in enumerate(self._arrays.weights)}
