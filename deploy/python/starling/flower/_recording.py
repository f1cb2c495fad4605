"""Runs a ServerApp up to its first round, to learn what it sends its clients.

The ServerApp is never resumed, so it saves and overwrites nothing that depends on training. Where
it starts one of Flower's training loops, the loop is replaced by one call of the strategy's
`configure` methods. Any other ServerApp is stopped when it first sends train messages.
"""
from __future__ import annotations

import contextlib
import dataclasses
import logging
from typing import Any, Callable, Iterable, Iterator, NoReturn, Sequence

from flwr.app import ConfigRecord, Message
from flwr.server import Server
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import Strategy

from starling.flower import _internals, _messages
from starling.flower._clients import Clients
from starling.flower._codec import Packet
from starling.flower._grid import BaseGrid
from starling.flower._project import Project, load_component

_MINIMUMS = ("min_available_nodes", "min_train_nodes", "min_evaluate_nodes",
             "min_available_clients", "min_fit_clients", "min_evaluate_clients")
_FRACTIONS = ("fraction_train", "fraction_fit", "fraction_evaluate")


@dataclasses.dataclass
class Recording:
    """The messages of the first round, by node, and what else the ServerApp has shown."""

    train: dict[int, Packet] = dataclasses.field(default_factory=dict)
    evaluate: dict[int, Packet] | None = None  #: None: unknown. Empty: it sends none.
    rounds: int | None = None
    strategies: list[str] = dataclasses.field(default_factory=list)  #: Wrappers come first.
    weighted_by: str | None = None
    samples_nodes: bool = False
    evaluates_centrally: bool = False


class _Recorded(BaseException):
    """Unwinds the ServerApp, past its `except Exception`."""


class _RecordingGrid(BaseGrid):
    """Files train and evaluate messages. Others, sent before training, go to the real clients."""

    def __init__(self, project: Project, clients: Clients, local_nodes: Sequence[int]) -> None:
        super().__init__(project, clients.size)
        self.recording = Recording()
        self._clients = clients
        self._local_nodes = local_nodes
        self._replies: dict[str, Message] = {}

    def file(self, messages: Iterable[Message]) -> dict[int, Packet]:
        filed = {}
        for message in messages:
            node, request = self._accept(message)
            filed[node] = _messages.pack_request(request, message.content)
        return filed

    def push_messages(self, messages: Iterable[Message]) -> list[str]:
        listed = list(messages)
        train = [one for one in listed if one.metadata.message_type.partition(".")[0] == "train"]
        if train:
            self.recording.train = self.file(train)
            self.stop("the first round is recorded")
            raise _Recorded
        return [self._answer(message) for message in listed]

    def pull_messages(self, message_ids: Iterable[str]) -> list[Message]:
        self._check_running()
        return [self._replies.pop(key) for key in message_ids if key in self._replies]

    def send_and_receive(self, messages: Iterable[Message], *,
                         timeout: float | None = None) -> list[Message]:
        return self.pull_messages(self.push_messages(messages))

    def _answer(self, message: Message) -> str:
        node, request = self._accept(message)
        if node not in self._local_nodes:
            if request.message_type != "get_parameters":
                raise ValueError(f"the ServerApp sends {request.message_type} to node {node} "
                                 "before training, but without a server it reaches only the "
                                 "nodes of this process")
            node = min(self._local_nodes, default=node)
        reply = self._clients.handle(node, _messages.pack_request(request, message.content))
        self._replies[request.message_id] = _messages.unpack_reply(reply, request, node)
        return request.message_id


def record(project: Project, clients: Clients, local_nodes: Sequence[int]) -> Recording:
    """Raises ValueError if the ServerApp ends without training."""
    app = load_component(project, "serverapp", ServerApp)
    grid = _RecordingGrid(project, clients, local_nodes)
    try:
        with (_replaced(Strategy, "start", grid, _record_strategy),
              _replaced(Server, "fit", grid, _record_legacy_server), _quiet_flwr()):
            app(grid, grid.server_context())
    except (_Recorded, _internals.RunStopped):
        pass
    except SystemExit as request:
        if request.code:
            raise
    finally:
        grid.stop("the first round is recorded")
    if not grid.recording.train:
        raise ValueError("the ServerApp sends no train message, so there is nothing to train "
                         "without a server; run the app as written")
    return grid.recording


def _record_strategy(recorder: _RecordingGrid, strategy: Any, grid: Any, initial_arrays: Any,
                     num_rounds: int = 3, timeout: float = 0, train_config: Any = None,
                     evaluate_config: Any = None, evaluate_fn: Any = None) -> NoReturn:
    recording = recorder.recording
    recording.rounds, recording.evaluates_centrally = num_rounds, evaluate_fn is not None
    _select_all_nodes(strategy, recording)
    recording.train = recorder.file(
        strategy.configure_train(1, initial_arrays, train_config or ConfigRecord(), grid))
    with contextlib.suppress(Exception):  # it may rely on an aggregation that has not happened
        recording.evaluate = recorder.file(
            strategy.configure_evaluate(1, initial_arrays, evaluate_config or ConfigRecord(), grid))
    raise _Recorded


def _record_legacy_server(recorder: _RecordingGrid, server: Any, num_rounds: int,
                          timeout: float | None = None) -> NoReturn:
    recording, strategy = recorder.recording, server.strategy
    recording.rounds = num_rounds
    recording.evaluates_centrally = getattr(strategy, "evaluate_fn", None) is not None
    _select_all_nodes(strategy, recording)
    manager = server.client_manager()
    parameters = _internals.initial_parameters(server)
    recording.train = recorder.file(_internals.legacy_messages(
        strategy.configure_fit(server_round=1, parameters=parameters, client_manager=manager)))
    with contextlib.suppress(Exception):  # as above
        recording.evaluate = recorder.file(_internals.legacy_messages(strategy.configure_evaluate(
            server_round=1, parameters=parameters, client_manager=manager)))
    raise _Recorded


def _select_all_nodes(strategy: Any, recording: Recording) -> None:
    """The swarm decides who takes part, so the strategy must neither sample nor wait."""
    while hasattr(strategy, "configure_evaluate"):
        recording.strategies.append(type(strategy).__name__)
        settings = vars(strategy)
        recording.weighted_by = settings.get("weighted_by_key", recording.weighted_by)
        for name in _MINIMUMS:
            if settings.get(name):
                setattr(strategy, name, 1)
        for name in _FRACTIONS:
            if 0 < settings.get(name, 0) < 1:
                recording.samples_nodes = True
                setattr(strategy, name, 1.0)
        strategy = settings.get("strategy")


@contextlib.contextmanager
def _replaced(owner: type, method: str, grid: _RecordingGrid,
              replacement: Callable[..., None]) -> Iterator[None]:
    original = getattr(owner, method)
    setattr(owner, method, lambda *args, **kwargs: replacement(grid, *args, **kwargs))
    try:
        yield
    finally:
        setattr(owner, method, original)


@contextlib.contextmanager
def _quiet_flwr() -> Iterator[None]:
    """Flower's progress lines would describe a server that does not run."""
    logger = logging.getLogger("flwr")
    level = logger.level
    logger.setLevel(max(level, logging.WARNING))
    try:
        yield
    finally:
        logger.setLevel(level)
