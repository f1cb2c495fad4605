"""A client as the runtime calls it: with one flat vector."""
from __future__ import annotations

import contextlib
import dataclasses
import json
from typing import Any, Callable, ContextManager, NamedTuple

import numpy as np

from starling._members import returns, state_tree, tensor_format
from starling._members.factory import defines
from starling._members.failures import Failures
from starling._members.layout import Layout, Memory
from starling._members.module_hooks import ModuleHooks
from starling._members.random_states import RandomStates
from starling._members.tensors import Tensor, to_tensor
from starling._members.torch_threads import ThreadLimit
from starling.client import Array, NumPyClient


@dataclasses.dataclass
class Shared:
    """What all members of a process have in common."""

    layout: Layout
    by_name: bool
    config: Callable[[int, int, bool], dict[str, Any]]  # of node, round, and whether it is for fit
    threads: ThreadLimit
    warn: Callable[[str], None]
    reject: Callable[[str], None]  # see `Plan.reject`
    states: RandomStates
    failures: Failures
    turns: ContextManager[Any] = contextlib.nullcontext()  # held during each call
    # The round in which an integer array first came back as floats.
    floats_since: dict[str, int] = dataclasses.field(default_factory=dict)


class OpenFit(NamedTuple):
    """A round that a client is training."""

    number: int
    vector: Array
    gradient: Array  # the client fills it in, for SCAFFOLD
    config: dict[str, Any]
    private_steps: dict[str, Any] | None


_FAILED = object()


class FlatMember:
    """Its methods are called on the runtime's threads, one at a time."""

    def __init__(self, client: NumPyClient, node: int, hooks: ModuleHooks | None,
                 shared: Shared) -> None:
        self.client, self.node, self.hooks = client, node, hooks
        self.memory = Memory()
        self._shared = shared

    def fit(self, vector: Array, number: int, private_steps: dict[str, Any] | None = None
            ) -> tuple[Array, int, dict[str, float]] | tuple[()] | None:
        """With SCAFFOLD, a correction follows the model, and the mean gradient the update."""
        with self._shared.turns:  # the returned arrays may be those of a shared module
            return self._fit(vector, number, private_steps)

    def _fit(self, vector: Array, number: int, private_steps: dict[str, Any] | None
             ) -> tuple[Array, int, dict[str, float]] | tuple[()] | None:
        fit, parameters = self.begin_fit(vector, number, private_steps)
        returned = self._call("fit", parameters, fit.config)
        if returned is _FAILED:
            return () if self._shared.failures.passes_model_on else None
        return self.finish_fit(fit, returned)

    def begin_fit(self, vector: Array, number: int, private_steps: dict[str, Any] | None
                  ) -> tuple[OpenFit, Any]:
        """Also returns the parameters to train from."""
        layout, config = self._shared.layout, self._shared.config(self.node, number, True)
        vector, correction = vector[:layout.size], vector[layout.size:]
        gradient = np.zeros_like(correction)
        if correction.size:
            config.update(gradient_correction=layout.views(correction),
                          mean_gradient=layout.views(gradient))
        if private_steps:
            config["private_steps"] = private_steps
        return OpenFit(number, vector, gradient, config, private_steps), self.decode(vector,
                                                                                     number - 1)

    def finish_fit(self, fit: OpenFit, returned: Any) -> tuple[Array, int, dict[str, float]]:
        shared, source, layout = self._shared, f"fit of node {self.node}", self._shared.layout
        number, vector, gradient, _, private_steps = fit
        if private_steps and not private_steps.get("taken"):
            raise ValueError(f"{source} has not passed its config to Member.fit, so its update "
                             "would not be private")
        parameters, examples, metrics = returns.triple(returned, "parameters", source)
        tensors = returns.in_order(parameters, layout.names, layout.shapes, shared.by_name, source)
        update = layout.encode(tensors, vector, self.memory)
        for name in self.memory.floats:
            shared.floats_since.setdefault(name, number)
        self._warn_of_losses(update)
        if examples == 0:
            shared.warn(f"{source} has trained on 0 examples")
        if gradient.size:
            update = np.concatenate([update, gradient])
        return update, examples, returns.numeric_metrics(metrics, "fit", shared.warn)

    def evaluate(self, vector: Array, number: int) -> tuple[int, dict[str, float], str]:
        examples, numbers, arrays = self.measure(vector, number)
        return examples, numbers, json.dumps(arrays)

    def measure(self, vector: Array, number: int) -> tuple[int, dict[str, float], dict[str, Any]]:
        shared, source = self._shared, f"evaluate of node {self.node}"
        if not defines(self.client, "evaluate"):
            return 0, {}, {}
        returned = self._call("evaluate", self.decode(vector, number),
                              shared.config(self.node, number, False))
        if returned is _FAILED:
            return 0, {}, {}
        loss, examples, metrics = returns.triple(returned, "loss", source)
        arrays = returns.summed_arrays(metrics)
        numbers = returns.numeric_metrics(
            {name: one for name, one in metrics.items() if str(name) not in arrays}, "evaluate",
            shared.warn)
        if loss is not None:
            value = returns.as_number(loss)
            if value is None:
                raise TypeError(f"{source}: the loss must be one number, found {loss!r:.60}")
            if examples and np.isnan(value):
                shared.warn(f"{source} returned a loss of NaN; the model may have diverged")
            numbers["loss"] = value
        return examples, numbers, arrays

    def save_state(self) -> bytes:
        self._shared.threads.apply()
        own = self.client.save_state() if defines(self.client, "save_state") else b""
        if not isinstance(own, (bytes, bytearray, memoryview)):
            raise TypeError(f"save_state of node {self.node} must return bytes, "
                            f"found {type(own).__name__}")
        arrays = {"client": np.frombuffer(bytes(own), np.uint8),
                  **{f"kept/{name}": one for name, one in self.memory.kept.items()},
                  **{f"origin/{name}": one for name, one in self._shared.layout.origins().items()}}
        if random := self._shared.states.saved(self.node):
            arrays["random"] = np.frombuffer(state_tree.encode(random), np.uint8)
        notes = {"layout": self._shared.layout.digest, "changed": sorted(self.memory.changed),
                 "floats": sorted(self.memory.floats)}
        return tensor_format.encode({name: to_tensor(one) for name, one in arrays.items()},
                                    {"member": json.dumps(notes)})

    def load_state(self, data: bytes) -> None:
        try:
            tensors, metadata = tensor_format.decode(bytes(data))
            notes = tensor_format.parse_json(metadata["member"], "its description")
            if notes["layout"] != self._shared.layout.digest:
                raise ValueError("it is for a model with other names, shapes or infinite entries")
            self.memory = Memory(_group(tensors, "kept/"), set(notes["changed"]),
                                 set(notes["floats"]))
            own = tensors["client"].array.tobytes()
            if "random" in tensors:
                self._shared.states.restore(self.node,
                                            state_tree.decode(tensors["random"].array.tobytes()))
        except (ValueError, KeyError, TypeError) as error:
            raise ValueError(f"resume: the state of node {self.node} cannot be used: {error}"
                             ) from None
        self._shared.layout.restore_origins(_group(tensors, "origin/"))
        self._shared.floats_since.update(dict.fromkeys(self.memory.floats, 0))
        if own and not defines(self.client, "load_state"):
            raise TypeError(f"resume: the checkpoint holds a state of node {self.node}, but "
                            f"{type(self.client).__name__} does not define load_state")
        if own:
            self.client.load_state(own)

    def _call(self, method: str, parameters: Any, config: dict[str, Any]) -> Any:
        shared, number = self._shared, config["round"]
        shared.threads.apply()
        try:
            with shared.turns, shared.states.of(self.node):
                returned = getattr(self.client, method)(parameters, config)
        except Exception as error:
            if shared.failures.tolerate(self.node, method, number, error):
                return _FAILED
            raise
        shared.failures.clear(self.node, method)
        return returned

    def decode(self, vector: Array, rounds_in_it: int) -> Any:
        since = self._shared.floats_since.copy()
        self.memory.floats.update(name for name in since if since[name] <= rounds_in_it)
        tensors = self._shared.layout.decode(vector, self.memory)
        arrays = {name: tensor.array for name, tensor in tensors.items()}
        return arrays if self._shared.by_name else list(arrays.values())

    def _warn_of_losses(self, update: Array) -> None:
        """Warns of training that will not reach the other members."""
        if not np.isfinite(update).all():
            names = self._shared.layout.names_where(update, lambda part: ~np.isfinite(part))
            self._shared.warn(f"fit of node {self.node} returned numbers that are not finite in "
                              f"{returns.shortened(names)}; such an update is rejected")
        if self.hooks and (changed := self.hooks.changed_frozen()):
            # A cast or a merged adapter changes them too, and loses nothing.
            tell = self._shared.reject if self.hooks.trains_any(changed) else self._shared.warn
            tell(f"{returns.shortened(changed)} were frozen at the start and do not travel, but "
                 "they have changed since; pass share_all=True to Member or attach")


def _group(tensors: dict[str, Tensor], prefix: str) -> dict[str, Array]:
    return {name.removeprefix(prefix): one.array.copy()
            for name, one in tensors.items() if name.startswith(prefix)}
