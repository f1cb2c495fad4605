"""Callbacks that monitor a run: the base class, TensorBoard and MLflow."""
from __future__ import annotations

import concurrent.futures
import importlib
import math
import numbers
import os
import re
import time
import warnings
from typing import TYPE_CHECKING, Any, Mapping

if TYPE_CHECKING:
    from starling import Result

__all__ = ["Callback", "MLflow", "TensorBoard"]

_MLFLOW_NAME_LENGTH_MAX = 240  # MLflow accepts 250; the rest is room for a suffix
_MLFLOW_BATCH_MAX = 1000
_MLFLOW_PARAMS = ("nodes", "rounds", "seed", "strategy", "attack", "host")


class Callback:
    """Monitors a run. Override any of the methods and pass an instance in `callbacks`.

    An exception raised by a method ends the run, and `Swarm.train` raises it.
    """

    def on_start(self, info: Mapping[str, Any]) -> None:
        """Called once, before the first round.

        Args:
            info: Describes the run: "nodes", "rounds" (the maximum), "seed", "strategy",
                "adversaries", "hosts" and "host" (this one), among others.
        """

    def on_round(self, figures: Mapping[str, Any]) -> None:
        """Called after each round, on a thread of the runtime.

        Args:
            figures: The round's entry of `Result.history`: "round", "loss", "accuracy",
                "train_loss", "bytes" and the clients' own metrics, among others. A metric that
                was not measured is NaN.
        """

    def on_end(self, result: Result | None) -> None:
        """Called once, however the run has ended.

        Args:
            result: What `Swarm.train` returns, or None if the run failed or was interrupted.
        """


class TensorBoard(Callback):
    """Writes each round's metrics as TensorBoard scalars, with the round as the step.

    Metrics that were not measured are left out. Needs the package `tensorboard`.

    Args:
        log_dir: The folder for the event file; it is created if necessary. Give each run and
            each host its own.

    Raises:
        ImportError: `tensorboard` is not installed.
    """

    def __init__(self, log_dir: str | os.PathLike[str]) -> None:
        self._files = _require("tensorboard.summary.writer.event_file_writer", "TensorBoard")
        self._events = _require("tensorboard.compat.proto.event_pb2", "TensorBoard")
        self._log_dir = os.fspath(log_dir)
        self._writer: Any = None

    def on_start(self, info: Mapping[str, Any]) -> None:
        self._writer = self._files.EventFileWriter(self._log_dir, flush_secs=2)

    def on_round(self, figures: Mapping[str, Any]) -> None:
        event = self._events.Event(wall_time=time.time(), step=int(figures["round"]))
        for name, value in measured(figures).items():
            event.summary.value.add(tag=name.encode(errors="replace").decode(), simple_value=value)
        self._writer.add_event(event)

    def on_end(self, result: Result | None) -> None:
        if self._writer is not None:
            self._writer.close()
            self._writer = None


class MLflow(Callback):
    """Logs each round's metrics to MLflow, with the round as the step.

    Without arguments it logs to the active MLflow run and leaves that open. Otherwise, or if no
    run is active, it creates a run and ends it as FINISHED or FAILED. A metric whose name MLflow
    does not accept is renamed, with a warning. Rounds do not wait for the tracking server; if it
    fails during the run, training continues and a warning follows at the end.
    Needs the package `mlflow` or `mlflow-skinny`.

    Args:
        experiment: The name of the experiment, which is created if necessary. Default: MLflow's
            current experiment.
        run_name: The name of the new run. Default: MLflow chooses one.
        tracking_uri: Where MLflow stores runs. Default: MLflow's current setting.

    Attributes:
        run_id: The MLflow run that was last logged to; None before the first.

    Raises:
        ImportError: `mlflow` is not installed.
    """

    def __init__(self, experiment: str | None = None, *, run_name: str | None = None,
                 tracking_uri: str | os.PathLike[str] | None = None) -> None:
        self._mlflow = _require("mlflow", "MLflow")
        self._experiment = experiment
        self._run_name = run_name
        self._tracking_uri = None if tracking_uri is None else os.fspath(tracking_uri)
        self._client: Any = None
        self._sender: concurrent.futures.ThreadPoolExecutor | None = None
        self._owns_run = False
        self._names: dict[str, str] = {}
        self._failures: list[Exception] = []
        self.run_id: str | None = None

    def on_start(self, info: Mapping[str, Any]) -> None:
        self._client = self._mlflow.MlflowClient(self._tracking_uri)
        run = self._open_run()
        self.run_id = run.info.run_id
        self._names, self._failures = {}, []
        self._sender = concurrent.futures.ThreadPoolExecutor(max_workers=1)
        logged = self._client.get_run(self.run_id).data.params  # MLflow cannot change these
        self._client.log_batch(self.run_id, params=[
            self._mlflow.entities.Param(name, str(info[name])) for name in _MLFLOW_PARAMS
            if info.get(name, "") != "" and name not in logged])

    def on_round(self, figures: Mapping[str, Any]) -> None:
        assert self._sender is not None, "on_start comes first"
        now_ms, step = int(time.time() * 1000), int(figures["round"])
        metrics = [self._mlflow.entities.Metric(self._name_for(name), value, now_ms, step)
                   for name, value in measured(figures).items()]
        for first in range(0, len(metrics), _MLFLOW_BATCH_MAX):
            self._sender.submit(self._send, "log_batch", metrics[first:first + _MLFLOW_BATCH_MAX])

    def on_end(self, result: Result | None) -> None:
        if self._sender is None:
            return
        if self._owns_run:
            self._sender.submit(self._send, "set_terminated",
                                "FAILED" if result is None else "FINISHED")
        self._sender.shutdown()
        self._sender = None
        if self._failures:
            warnings.warn(f"the MLflow run is incomplete: {len(self._failures)} requests failed, "
                          f"the first with: {self._failures[0]}", stacklevel=2)

    def _open_run(self) -> Any:
        active = self._mlflow.active_run()
        uses_defaults = self._experiment is None and self._tracking_uri is None
        self._owns_run = not (active and uses_defaults and self._run_name is None)
        if not self._owns_run:
            return active
        if uses_defaults:
            # Only start_run knows the current experiment. The client keeps the run going.
            with self._mlflow.start_run(run_name=self._run_name, nested=bool(active)) as run:
                pass
            self._client.update_run(run.info.run_id, status="RUNNING")
            return run
        name = self._experiment or "Default"
        found = self._client.get_experiment_by_name(name)
        experiment_id = found.experiment_id if found else self._client.create_experiment(name)
        return self._client.create_run(experiment_id, run_name=self._run_name)

    def _send(self, request: str, argument: Any) -> None:
        try:
            getattr(self._client, request)(self.run_id, argument)
        except Exception as failure:  # a tracking server must not cost the user the training
            self._failures.append(failure)

    def _name_for(self, name: str) -> str:
        if name not in self._names:
            accepted = self._names[name] = _mlflow_name(name, set(self._names.values()))
            if accepted != name:
                warnings.warn(f"MLflow logs the metric {name!r} as {accepted!r}", stacklevel=2)
        return self._names[name]


def measured(figures: Mapping[str, Any]) -> dict[str, float]:
    """Returns the figures that are numbers, except for the round and for NaN."""
    return {name: float(value) for name, value in figures.items()
            if name != "round" and isinstance(value, numbers.Real) and not math.isnan(value)}


def _mlflow_name(name: str, taken: set[str]) -> str:
    """Returns a name that MLflow accepts. Its file store uses the name as a relative path."""
    plain = re.sub(r"[^\w\-. /]", "_", name).encode()[:_MLFLOW_NAME_LENGTH_MAX]
    parts = plain.decode(errors="ignore").split("/")
    stem = "/".join(re.sub(r"^\.*$|^\.\.", "_", part) for part in parts)
    if any(stem.startswith(other + "/") for other in taken):
        stem = stem.replace("/", "_")
    unique, count = stem, 1
    while any(other == unique or other.startswith(unique + "/") for other in taken):
        count += 1
        unique = f"{stem}_{count}"
    return unique


def _require(module: str, callback: str) -> Any:
    package = module.partition(".")[0]
    try:
        return importlib.import_module(module)
    except ModuleNotFoundError as error:
        if error.name != package:
            raise
        raise ImportError(f"the {callback} callback needs a package that is not installed: "
                          f"pip install {package}", name=package) from error
