"""Replaces Flower's training loops in a dry run.

Each calls the strategy as the original does, without central evaluation, and never returns, so the
ServerApp does nothing with the made-up result.
"""
from __future__ import annotations

import contextlib
import functools
import re
from typing import Any, Iterator, NoReturn
from unittest import mock

from flwr import common
from flwr.app import ConfigRecord, RecordDict
from flwr.server import Server
from flwr.server.strategy import FedAvg as LegacyFedAvg
from flwr.server.workflow import DefaultWorkflow
from flwr.serverapp.strategy import FedAvg, FedProx, Strategy

from starling.flower import _internals
from starling.flower._messages import FIRST_NODE_ID
from starling.flower._recording import Recorded, Recording, RecordingGrid

_MINIMUMS = ("min_available_nodes", "min_train_nodes", "min_evaluate_nodes",
             "min_available_clients", "min_fit_clients", "min_evaluate_clients")
_FRACTIONS = ("fraction_train", "fraction_fit", "fraction_evaluate")
# Flower's own strategies, by the section of a swarm that takes their place.
SECTIONS = {"privacy": "DifferentialPrivacy|DPFedAvg",
            "server": "FedAdam|FedYogi|FedAdagrad|FedAvgM",
            "aggregation": "FedMedian|FedTrimmedAvg|(Multi)?Krum|Bulyan"}


@contextlib.contextmanager
def loops_replaced(grid: RecordingGrid) -> Iterator[None]:
    run_workflow = DefaultWorkflow.__call__

    def fit(server: Any, num_rounds: int, timeout: float | None = None) -> NoReturn:
        _legacy_loop(grid, server.strategy, server.client_manager(),
                     _internals.initial_parameters(server), num_rounds)

    def workflow(self: Any, _grid: Any, context: Any) -> None:
        def loop(*_: Any) -> NoReturn:
            first = _internals.to_parameters(context.state["parameters"], True)
            _legacy_loop(grid, context.strategy, context.client_manager, first,
                         context.config.num_rounds)

        grid.recording.rounds = context.config.num_rounds
        is_usual = vars(self) == vars(DefaultWorkflow())
        with mock.patch.object(context.strategy, "evaluate", return_value=None):
            run_workflow(DefaultWorkflow(loop) if is_usual else self, grid, context)

    with (mock.patch.object(Strategy, "start", lambda *args, **more: _loop(grid, *args, **more)),
          mock.patch.object(Server, "fit", fit),
          mock.patch.object(DefaultWorkflow, "__call__", workflow)):
        yield


def _loop(recorder: RecordingGrid, strategy: Any, grid: Any, initial_arrays: Any,
          num_rounds: int = 3, timeout: float = 0, train_config: Any = None,
          evaluate_config: Any = None, evaluate_fn: Any = None) -> NoReturn:
    rounds, aggregator = _prepare(recorder, strategy, num_rounds, FedAvg, "aggregate_train")
    recorder.recording.evaluates_centrally = evaluate_fn is not None
    train_config = ConfigRecord() if train_config is None else train_config
    evaluate_config = ConfigRecord() if evaluate_config is None else evaluate_config
    arrays, replies = initial_arrays, []
    for number in rounds[:1] if type(strategy) in (FedAvg, FedProx) else rounds:  # all are alike
        replies = grid.send_and_receive(
            strategy.configure_train(number, arrays, train_config, grid))
        _require_training(replies, number)
        arrays = aggregator(number, replies)[0] or arrays
        recorder.probes.compare(RecordDict({"arrays": arrays}))
        strategy.aggregate_evaluate(number, grid.send_and_receive(
            strategy.configure_evaluate(number, arrays, evaluate_config, grid)))
    with contextlib.suppress(Exception):  # then the app expects whole replies
        missing = list(arrays)[-1]
        for reply in replies:
            del next(iter(reply.content.array_records.values()))[missing]
        recorder.recording.drops_missing = missing not in aggregator(rounds[-1], replies)[0]
    raise Recorded


def _legacy_loop(recorder: RecordingGrid, strategy: Any, manager: Any, parameters: Any,
                 num_rounds: int) -> NoReturn:
    rounds, aggregator = _prepare(recorder, strategy, num_rounds, LegacyFedAvg, "aggregate_fit")
    recorder.recording.evaluates_centrally = getattr(strategy, "evaluate_fn", None) is not None
    status = common.Status(common.Code.OK, "")

    def ask(configure: Any, number: int) -> list[tuple[Any, Any, Any]]:
        instructions = configure(server_round=number, parameters=parameters,
                                 client_manager=manager) or []
        replies = recorder.send_and_receive(_internals.legacy_messages(instructions, number))
        return [(proxy, next(iter(reply.content.values())),
                 recorder.probes.metrics(proxy.node_id - FIRST_NODE_ID))
                for (proxy, _), reply in zip(instructions, replies)]

    for number in rounds:
        trained = [(proxy, common.FitRes(status, _internals.to_parameters(arrays, True),
                                         metrics.examples, metrics))
                   for proxy, arrays, metrics in ask(strategy.configure_fit, number)]
        _require_training(trained, number)
        parameters = aggregator(number, trained, [])[0] or parameters
        recorder.probes.compare(RecordDict({"": _internals.from_parameters(parameters, True)}))
        evaluated = [(proxy, common.EvaluateRes(status, metrics["loss"], metrics.examples, metrics))
                     for proxy, _, metrics in ask(strategy.configure_evaluate, number)]
        if evaluated:
            strategy.aggregate_evaluate(number, evaluated, [])
    raise Recorded


def _require_training(replies: list[Any], number: int) -> None:
    if not replies:
        raise ValueError(f"no node trains in round {number}, as with early stopping")


def _prepare(recorder: RecordingGrid, strategy: Any, num_rounds: int, mean: type, method: str
             ) -> tuple[range, Any]:
    """Returns the rounds, and the aggregation without what the swarm's settings replace."""
    recording, info = recorder.recording, recorder.info
    recording.rounds, recorder.last = num_rounds, None
    _select_all_nodes(strategy, recording)
    recorder.probes.weighted_by = recording.weighted_by
    rounds, keys = range(1, (recorder.wanted or num_rounds) + 1), set(info["keys_set"])
    chosen = {"privacy": info["private"], "server": "server.kind" in keys,
              "aggregation": keys & {"aggregation.rule", "aggregation.byzantine",
                                     "aggregation.byzantine_ratio"}}
    while True:
        aggregate = getattr(strategy, method)
        owner = getattr(aggregate, "__qualname__", "").partition(".")[0]
        if not (getattr(aggregate, "__module__", "").startswith("flwr.") and any(
                chosen[section] and re.match(names, owner) for section, names in SECTIONS.items())):
            return rounds, aggregate
        recording.replaced.append(type(strategy).__name__)
        if not hasattr(strategy, "strategy"):
            return rounds, functools.partial(getattr(mean, method), strategy)
        strategy = strategy.strategy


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
