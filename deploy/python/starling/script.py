"""Joins a training script to a swarm. The script keeps its loop, or its trainer.

>>> node = starling.attach(model, optimizer)                     # doctest: +SKIP
>>> for round in node.rounds():                                  # doctest: +SKIP
...     loss = train_one_epoch(model, optimizer, data)
...     round.submit(examples=len(data.dataset), loss=loss)

`starling run swarm.yaml --script train.py` starts it once for each node.
"""
from __future__ import annotations

import functools
import importlib
import os
import sys
import warnings
from typing import Any, Callable, Iterator, Mapping

from starling._members.keywords import whole_number
from starling._members.returns import triple
from starling._script import clients, link, usage, versions
from starling._script.clients import Evaluate, ScriptClient
from starling._script.loop_end import Position, ends_body
from starling._script.session import Session
from starling._script.table import read_table
from starling.client import Array

__all__ = ["Node", "Place", "Round", "attach", "this_node"]


class Place:
    """What a script knows of its node.

    Attributes:
        index: Which of the nodes with this `data_path` it is, from 0.
        count: How many nodes have this `data_path`. A site's only node has all of its data, so
            `index` is 0 and `count` is 1 there.
        number: The node's number in the swarm, from 0.
        nodes: The number of nodes in the swarm.
        seed: `swarm.seed`.
        alone: Whether it was started by plain `python`, without a swarm.
    """

    def __init__(self) -> None:
        given = link.place() or {}
        self.alone: bool = not given
        self.index: int = given.get("index", 0)
        self.count: int = given.get("count", 1)
        self.number: int = given.get("number", 0)
        self.nodes: int = given.get("nodes", 1)
        self.seed: int = given.get("seed", 0)
        self._given = given

    @functools.cached_property
    def data_path(self) -> str | None:
        """The node's file or folder, from `--data` or from its site; None without one.

        A script that runs alone finds the variable STARLING_DATA here. The file is raw: for a
        table, use `table`.
        """
        usage.asked_for.add("data")
        path: str | None = self._given.get("data_path", os.environ.get("STARLING_DATA"))
        return path

    @functools.cached_property
    def config(self) -> dict[str, Any]:
        """The numbers, booleans and texts of `--config`."""
        usage.asked_for.add("config")
        return dict(self._given.get("config", {}))

    @property
    def output_path(self) -> str:
        """A folder that no other node writes to: `node-NUMBER` in `script.output`."""
        return usage.output_folder(self._given)

    def table(self) -> dict[str, Array]:
        """Returns the columns of the node's table, as statistics read them.

        The site's format, mapping and unit factors apply, and so do `data.variables`,
        `data.columns`, `data.derive` and `data.where`. All nodes with the same `data_path` get all
        of its rows. `pandas.DataFrame(node.table())` makes a data frame of them.

        Returns:
            An array for each column's name. Numbers are float64, with NaN for a missing one. Dates
            are datetime64[D], with NaT. Texts are `str` objects, with None.

        Raises:
            RuntimeError: The node has no data, or its host cannot read it and ends the run.
            ValueError: The script runs alone, and the table cannot be read.
        """
        return read_table(link.place() or {}, self.data_path)


class Round:
    """One round of training.

    Attributes:
        number: From 1. A resumed run begins later, and a node that is not drawn skips rounds.
    """

    def __init__(self, number: int, send: Callable[[int, Mapping[str, Any]], None]) -> None:
        self.number, self._send, self._is_open = number, send, True
        self._submitted_at: Position | None = None

    def submit(self, examples: int, **metrics: Any) -> None:
        """Sends the model as it is now. Call it once in each round.

        The model holds the swarm's aggregate when this returns.

        Args:
            examples: The number of the node's training examples, over all of its ranks. It
                weights the update.
            **metrics: Figures of the training, such as `loss`. They get the prefix "train_".

        Raises:
            RuntimeError: The round has been submitted already.
        """
        if not self._is_open:
            raise RuntimeError(f"round {self.number} has been submitted already: call submit once, "
                               "after the round's last batch")
        _, count, _ = triple((None, examples, metrics), "", "submit")
        self._is_open, self._submitted_at = False, Position.of(sys._getframe(1))
        self._send(count, metrics)


class Node(Place):
    """A script's node, as `attach` returns it."""

    def __init__(self, client: ScriptClient | None) -> None:
        super().__init__()
        self._client = client
        self._session = None if self.alone or client is None else Session(client)
        if self._session:
            self._session.load_start()

    def rounds(self, alone: int = 1) -> Iterator[Round]:
        """Yields the rounds. In each, the model begins with the swarm's parameters.

        After the last, it holds the final model. If the run fails or is stopped, the script is
        ended instead.

        Args:
            alone: The number of rounds if the script runs without a swarm.

        Raises:
            RuntimeError: A round has ended without `submit`, or a trainer is attached.
        """
        if self._client is None:
            raise RuntimeError("an attached trainer takes the rounds itself: call its fit or train")
        for one in self._rounds_of_swarm() if self._session else self._rounds_alone(alone):
            self._round, self._loop = one, Position.of(sys._getframe(1))
            yield one
            if one._is_open:
                raise RuntimeError(f"round {one.number} has ended without round.submit(examples="
                                   "...): call it after the round's last batch")

    def make_private(self, *, module: Any, optimizer: Any, data_loader: Any,
                     loss_reduction: str = "mean") -> tuple[Any, Any, Any]:
        """As Opacus's `make_private`, with the noise, accountant and ledger of the swarm.

        The section `privacy` sets the budget, the clipping norm and the batches. One pass through
        the returned loader is the steps of one round. Without row privacy, it warns and returns
        its arguments.

        Args:
            module: The attached model.
            optimizer: The attached optimizer.
            data_loader: A DataLoader, each of whose items is one row.
            loss_reduction: "mean" or "sum". The loss must be that of the rows' own losses; a mean
                over tokens, or with class weights, is not.

        Returns:
            Opacus's GradSampleModule, DPOptimizer and DPDataLoader, to be used in their place.

        Raises:
            ValueError: A layer or the loader's sampler would reveal rows.
        """
        if self._client is None:
            raise ValueError("an attached trainer follows the section `privacy` by itself")
        if self._session is None or not self._session.place["private_rows"]:
            (self._session.warn if self._session else warnings.warn)(
                "make_private adds no noise, because the run has no privacy.epsilon for rows")
            return module, optimizer, data_loader
        objects = importlib.import_module("starling._script.opacus_objects")
        return tuple(objects.make_private(self._session, module, optimizer, data_loader,
                                          loss_reduction))

    def _rounds_of_swarm(self) -> Iterator[Round]:
        session = self._session
        assert session is not None
        place = session.place
        if (place["local_steps"] or place["local_epochs"]) and not place["private_rows"]:
            session.warn("strategy.local_steps and strategy.local_epochs have no effect on a "
                         "script's own loop: pass such a number with --config")
        while (number := session.next_round()) is not None:
            usage.saved_by_torch.clear()
            yield Round(number, self._submit)

    def _submit(self, examples: int, metrics: Mapping[str, Any]) -> None:
        session, call = self._session, self._round._submitted_at
        assert session is not None and call is not None
        self._warn_of_own_files()
        session.submit(examples, metrics, not ends_body(call, self._loop))

    def _warn_of_own_files(self) -> None:
        assert self._session is not None
        for file in usage.saved_by_torch if self.nodes > 1 else ():
            self._session.warn_once(
                "own file", f"{os.path.basename(file)} was saved while the model was its node's "
                "own, and not the swarm's: save after submit")

    def _rounds_alone(self, count: int) -> Iterator[Round]:
        count = whole_number("alone", count, 0, 10**9)
        print(f"starling: no swarm has started this script, so it trains alone for {count} "
              f"round{'s' * (count != 1)}", file=sys.stderr)
        return (Round(number, lambda *_: None) for number in range(1, count + 1))


def this_node() -> Place:
    """Returns the node's data and settings, for a script that needs them before `attach`."""
    return Place()


def attach(model: Any, *state: Any, evaluate: Evaluate | None = None, share_all: bool = False
           ) -> Node:
    """Makes the model that of this script's node.

    Under `--ranks`, every rank calls it. The model then holds the swarm's start.

    Args:
        model: A PyTorch module, also with DDP or FSDP2, or a list or dict of modules; a Lightning
            or Hugging Face trainer, on which the script then calls `fit` or `train` once; a Keras
            model, or any object with `get_weights` and `set_weights`; or a list or dict of arrays
            or of trees of them, which is updated in place and read again at each `submit`.
        *state: Further modules and parameters, such as a head or an average, which are
            aggregated too. And what checkpoints hold besides: optimizers and other objects with
            `state_dict` and `load_state_dict`, generators, loaders, and dicts, lists or arrays
            that the script changes in place. A trainer brings its own.
        evaluate: Returns held-out figures of the present parameters, as a dict: "examples",
            "loss", "accuracy" and any others. Numbers are averaged by examples, and arrays are
            summed. A module is in evaluation mode meanwhile. Default: a trainer's own evaluation.
        share_all: Also sends frozen parameters, for those that change later.

    Raises:
        TypeError: An argument is none of these.
        RuntimeError: The trainer's library is older than Starling supports.
    """
    if evaluate is not None and not callable(evaluate):
        raise TypeError(f"evaluate: expected a function, found {evaluate!r:.60}")
    bases = _bases_of(model)
    parts = model.values() if isinstance(model, dict) else model
    has_modules = isinstance(model, (list, tuple, dict)) and any(
        ("torch", "Module") in _bases_of(one) for one in parts)
    if ("keras", "Layer") in bases:
        return Node(clients.KerasClient(model, state, evaluate))
    if ("torch", "Module") in bases or has_modules:
        client = importlib.import_module("starling._script.torch_client").TorchClient
        return Node(client(model, state, evaluate, share_all))
    if isinstance(model, (list, dict)):
        return Node(clients.ArrayClient(model, state, evaluate))
    for package, adapter, *others in (("transformers", "hugging_face", "accelerate", "peft", "trl"),
                                      ("lightning", "lightning"),
                                      ("pytorch_lightning", "lightning")):
        if (package, "Trainer") in bases:
            if link.place():
                versions.require_supported(package, *others)
                importlib.import_module(f"starling._script.{adapter}").attach_trainer(
                    model, state, evaluate, share_all)
            return Node(None)
    if hasattr(model, "get_weights") and hasattr(model, "set_weights"):
        return Node(clients.WeightsClient(model, state, evaluate))
    raise TypeError("model: expected a PyTorch module, a Lightning or Hugging Face trainer, an "
                    "object with get_weights and set_weights, or a list or dict of arrays; found "
                    f"{type(model).__name__}")


def _bases_of(one: Any) -> set[tuple[str, str]]:
    """By package and name, so that nothing needs to be imported."""
    return {(base.__module__.partition(".")[0], base.__name__) for base in type(one).__mro__}
