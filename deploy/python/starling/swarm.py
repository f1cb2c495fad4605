"""A swarm: described by the sections of a swarm file, run in this process or as one host."""
from __future__ import annotations

import dataclasses
import json
import os
import sys
import warnings
from typing import Any, Callable, Mapping, Sequence, Union

import numpy as np

from starling import _native
from starling.client import Array, FlatMember, NumPyClient, Shapes, flat

Path = Union[str, "os.PathLike[str]"]
ClientMaker = Callable[[int], NumPyClient]
Callback = Callable[[Mapping[str, Any]], None]


@dataclasses.dataclass(frozen=True)
class Result:
    """What a run has come to. `figures` has all that is known of it, by name."""

    loss: float
    accuracy: float
    parameters: list[Array]  #: The model, in the shapes that its members have.
    history: list[dict[str, Any]]  #: One entry a round.
    figures: dict[str, Any] = dataclasses.field(repr=False)

    def frame(self) -> Any:
        """The history as a pandas DataFrame, by round."""
        import pandas  # type: ignore[import]  # pylint: disable=import-outside-toplevel

        return pandas.DataFrame(self.history).set_index("round")


class Swarm:
    """A swarm file, or its sections as keywords, or both: then these have the last word.

    >>> Swarm("swarm.yaml", rounds={"max": 5})                  # doctest: +SKIP
    >>> Swarm(nodes=10, topology={"kind": "ring"}, aggregation={"rule": "median"})
    Swarm(nodes=10, topology={'kind': 'ring'}, aggregation={'rule': 'median'})

    `nodes`, `seed` and `name` may stand by themselves. All keys: docs/reference/swarm-file.md.
    """

    def __init__(self, file: Path | None = None, **sections: Any) -> None:
        self._file = None if file is None else os.fspath(file)
        self._sections = sections

    def __repr__(self) -> str:
        words = [] if self._file is None else [repr(self._file)]
        words += [f"{name}={value!r}" for name, value in self._sections.items()]
        return f"Swarm({', '.join(words)})"

    def train(self, client: ClientMaker | None = None, *, rounds: int | None = None,
              on_round: Callback | None = None, on_news: Callable[[str], None] | None = None,
              virtual_time: bool = False, threads: int = 0, report: Path | None = None,
              metrics: str | None = None, resume: Path | None = None,
              start_from: Path | None = None, host: str | None = None,
              **as_host: Path) -> Result:
        """Runs until the rounds are done; Ctrl-C ends it and raises KeyboardInterrupt.

        client: makes the member of a node, ``client(0)`` to ``client(nodes - 1)``. Without it, all
            learn what the sections `model`, `strategy` and `data` say. Where a file names a model,
            clients learn that one, beside members in C++: as many parameters, in its order.
        on_round: called with the figures of each round; what it raises ends the run.
        virtual_time: one thread and a simulated clock; the same seed gives the same result.
        report: a folder for report.html, the model and more.
        metrics: HOST:PORT for Prometheus.
        host: this process is that one of the swarm's `hosts`; with `key`, `listen`, `data`,
            `certificate`, `tls_key` and `authority` as `starling node` has them.

        Raises ValueError where the description is wrong, with the key and what is accepted.
        A setting that has no effect gives a UserWarning before the first round.
        """
        wishes = dict(on_round=on_round, on_news=on_news, virtual_time=virtual_time,
                      threads=threads, report=report, metrics=metrics, resume=resume,
                      start_from=start_from, host=host, **as_host)
        extra = {} if rounds is None else {"rounds": {"max": rounds}}
        return _run(self._text(extra), self._file, client, wishes)

    def minimise(self, objective: Callable[[Array], Any], low: Sequence[float],
                 high: Sequence[float], *, batched: bool = False, rounds: int | None = None,
                 on_round: Callback | None = None, threads: int = 0) -> Result:
        """Looks for the least value of a function over the box from `low` to `high`.

        batched: the function is given n × d numbers, and gives back n values.
        The section `strategy` names the optimizer; a particle swarm where it does not.
        """
        sections: dict[str, Any] = {} if rounds is None else {"rounds": {"max": rounds}}
        if self._file is None and "strategy" not in self._sections:
            sections["strategy"] = {"kind": "pso"}
        bounds = ([float(x) for x in low], [float(x) for x in high])
        wishes = dict(objective=objective, bounds=bounds, batched=batched, on_round=on_round,
                      threads=threads)
        return _run(self._text(sections), self._file, None, wishes)

    def _text(self, more: Mapping[str, Any]) -> str:
        """A whole swarm file; or, beside one, a list of KEY=VALUE."""
        described: dict[str, Any] = {}
        for name, value in [*self._sections.items(), *more.items()]:
            if name in ("nodes", "seed", "name"):
                described.setdefault("swarm", {})[name] = value
            elif isinstance(value, Mapping):
                described.setdefault(name, {}).update(value)
            else:
                raise ValueError(f"{name}: a section's keys are wanted, as in "
                                 f"{name}={{...}}, not {value!r}")
        if self._file is None:
            return json.dumps(described, default=os.fspath)
        return json.dumps([f"{path}={_as_setting(value)}"
                           for path, value in _leaves(described, "")])


def join(ticket: str, client: ClientMaker | NumPyClient | None = None, **wishes: Any) -> Result:
    """Takes part in a running swarm with what `starling invite` has printed, until it is over.

    client: as in `Swarm.train`, or the member itself. Other words are those of `train`, too.
    """
    made = (lambda _node: client) if isinstance(client, NumPyClient) else client
    return _run("[]", None, made, dict(wishes, ticket=ticket))


def _as_setting(value: Any) -> str:
    """As after --set, where a text has no quotes."""
    if isinstance(value, (str, os.PathLike)):
        return str(os.fspath(value))
    return json.dumps(value, default=os.fspath)


def _leaves(described: Mapping[str, Any], path: str) -> list[tuple[str, Any]]:
    found: list[tuple[str, Any]] = []
    for name, value in described.items():
        deeper = isinstance(value, Mapping) and name != "class_weights"  # its keys are classes
        found += _leaves(value, f"{path}{name}.") if deeper else [(path + name, value)]
    return found


def _run(text: str, file: str | None, client: ClientMaker | None,
         wishes: dict[str, Any]) -> Result:
    shapes: Shapes | None = None
    if client is not None:
        make = client
        first = make(0)
        begun = [np.asarray(one) for one in first.get_parameters({"round": 0})]
        shapes = own = Shapes(begun)
        waiting = [first]  # until node 0 begins

        def member(node: int) -> FlatMember:
            return FlatMember(waiting.pop() if node == 0 and waiting else make(node), own)

        shares = "ticket" in wishes or file is not None and _native.names_model(file)
        wishes = dict(wishes, member=member, start=flat(begun), shares_model=shares)
    caller = sys._getframe(2)  # pylint: disable=protected-access
    place = caller.f_code.co_filename, caller.f_lineno

    def warn(message: str) -> None:
        """Called on a thread of the runtime, whose stack does not lead to the caller."""
        warnings.warn_explicit(message, UserWarning, *place)

    if client is not None and wishes.get("resume"):
        warn("a checkpoint holds a client's parameters only: the resumed run starts without "
             "whatever else the client keeps, such as optimizer state")
    figures = _native.run(text, file or "", dict(wishes, on_warning=warn))
    model = figures.pop("model")
    return Result(loss=figures["loss"], accuracy=figures["accuracy"],
                  parameters=shapes.split(model) if shapes and model.size else [np.array(model)],
                  history=figures.pop("history"), figures=figures)
