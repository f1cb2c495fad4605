"""Submit runs to the sites of a standing federation, and fetch verified results."""
from __future__ import annotations

import json
import math
import os
import time
import warnings
from dataclasses import dataclass, field
from typing import Any, Mapping, Sequence, Union

from starling import _native
from starling.client import Array
from starling.result import arrays_of

__all__ = ["Federation", "RunEnded", "RunResult", "verify"]

Path = Union[str, "os.PathLike[str]"]


class RunEnded(RuntimeError):
    """A run has failed, or was denied or stopped."""


@dataclass(frozen=True)
class RunResult:
    """What the sites have signed. The signatures have been verified."""

    figures: dict[str, float]  #: Over all sites: rounds, loss, accuracy, rmse, examples, epsilon.
    sites: dict[str, dict[str, Any]]  #: Each site's `figures`, `curve`, `notes` and `record`.
    warnings: list[str]  #: For example, that a site took no part.
    sums: dict[str, Array] = field(default_factory=dict)  #: The code's arrays, over all sites.


def _text(value: Any) -> str:
    return value if isinstance(value, str) else _json(value)


def _json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, default=lambda array: array.tolist())


class Federation:
    """A researcher's access to a federation. A hub that is away raises ConnectionError.

    Args:
        folder: The researcher's folder, from `starling federation join`.
    """

    def __init__(self, folder: Path) -> None:
        if not hasattr(_native, "federation_call"):
            raise RuntimeError("a federation needs a build with -DSTARLING_FEDERATION=ON")
        self._folder = os.path.abspath(folder)

    def _call(self, action: str, **arguments: Any) -> Any:
        return json.loads(_native.federation_call(self._folder, action, json.dumps(arguments)))

    def sites(self) -> list[dict[str, Any]]:
        """The sites, with their data sets and privacy budgets."""
        return list(self._call("sites"))

    def runs(self) -> list[dict[str, Any]]:
        """The runs that wait or run, and then the latest others."""
        return list(self._call("runs"))

    def submit(self, file: Path, **options: Any) -> str:
        """Submits one run, and returns its id. The options are those of `sweep`."""
        return self.sweep(file, {}, **options)[0]

    def sweep(self, file: Path, over: Mapping[str, Sequence[Any]], *, data: str | None = None,
              settings: Mapping[str, Any] | None = None, sites: Sequence[str] = (),
              minimum: int = 0, code: Path = "",
              config: Mapping[str, float | str] | None = None, script: Path = "",
              start_from: Path = "") -> list[str]:
        """Submits a run for each combination of values, and returns their ids.

        Args:
            file: A swarm file, a program, a Flower app's folder, or a model to evaluate.
            over: The values of each key, such as ``{"strategy.learning_rate": [0.01, 0.1]}``.
            data: The sites' data set, instead of `data.name`.
            settings: Overrides of the swarm file, by dotted key.
            sites: The first one aggregates. Default: all that offer the data set.
            minimum: It starts once so many sites are ready. Default: all.
            code: The script's folder, or one with client.py or a Flower app.
            config: Numbers, booleans and texts for the code.
            script: A training script that calls `starling.attach`.
            start_from: The model that the script starts from, or its folder.
        """
        overrides = {**(settings or {}), **({"data.name": data} if data else {})}
        return list(self._call(
            "submit", file=os.fspath(file), code=os.fspath(code), minimum=minimum,
            script=os.fspath(script), start_from=os.fspath(start_from),
            sites=sites.split(",") if isinstance(sites, str) else list(sites),
            sets=[f"{key}={_text(value)}" for key, value in overrides.items()],
            config=[f"{key}={_json(value)}" for key, value in (config or {}).items()],
            over=[f"{key}={','.join(map(_text, values))}" for key, values in over.items()]))

    def status(self, run: str) -> dict[str, Any]:
        """A run's `state`, `reason`, `round`, `curve` and `log`, as the hub reports them."""
        return dict(self._call("", run=run))

    def stop(self, run: str) -> None:
        """Stops a run. The sites keep their checkpoints."""
        self._call("stop", run=run)

    def resume(self, run: str) -> None:
        """Continues a run that was stopped, was denied or has failed."""
        self._call("resume", run=run)

    def wait(self, run: str, timeout: float = math.inf) -> RunResult:
        """Waits for a run, also while the hub is away. Raises RunEnded or TimeoutError."""
        began = time.monotonic()
        while True:
            try:
                status = self.status(run)
                if status["state"] == "finished":
                    return self.fetch(run)
            except ConnectionError as error:
                status = {"state": "waiting", "reason": str(error)}
            text = f"run {run[:12]}: {status['state']}: {status['reason']}"
            if status["state"] not in ("waiting", "running"):
                raise RunEnded(text)
            waited = time.monotonic() - began
            if waited >= timeout:
                raise TimeoutError(text)
            time.sleep(min(0.02 + waited / 10, 2))

    def fetch(self, run: str, folder: Path = "") -> RunResult:
        """Verifies a run's result. With a new folder, also writes its files there."""
        found = self._call("fetch", run=run, folder=os.fspath(folder))
        for owner in found, *found["sites"].values():
            owner["sums"] = arrays_of(owner["sums"])
        result = RunResult(**found)
        for text in result.warnings:
            warnings.warn(text, stacklevel=2)
        return result

    def compare(self, runs: Sequence[str]) -> dict[str, dict[str, float]]:
        """The verified figures of finished runs, by run."""
        return {run: self.fetch(run).figures for run in runs}


def verify(folder: Path, signer: str = "") -> dict[str, Any]:
    """Checks a fetched folder offline, as `starling verify --json` does, or raises an error."""
    return dict(json.loads(
        _native.federation_call(os.fspath(folder), "verify", json.dumps({"signer": signer}))))
