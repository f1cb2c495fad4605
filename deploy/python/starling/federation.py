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

    figures: dict[str, float]  #: Over all sites, such as rounds, loss, accuracy, auc and epsilon.
    sites: dict[str, dict[str, Any]]  #: Each site's `figures`, `curve`, `notes` and `record`.
    warnings: list[str]  #: For example, that a site took no part.
    sums: dict[str, Array] = field(default_factory=dict)  #: The code's arrays, over all sites.
    evaluation: dict[str, Any] = field(default_factory=dict)  #: By class: `pooled`, and `sites`.
    details: dict[str, Any] = field(default_factory=dict)  #: Times, settings, tags, data digests.


def _text(value: Any) -> str:
    return value if isinstance(value, str) else _json(value)


def _listed(values: Sequence[str]) -> list[str]:
    return [values] if isinstance(values, str) else list(values)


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
        """The sites, with their data sets, budgets, `catalogue` and grants to `projects`."""
        return list(self._call("sites"))

    def projects(self) -> list[dict[str, Any]]:
        """This researcher's projects, each with its `name`, `purpose`, `members` and `until`."""
        return list(self._call("projects"))

    def runs(self, *, tags: Sequence[str] = (), **filters: Any) -> list[dict[str, Any]]:
        """The runs that wait or run, and then the latest others.

        Args:
            tags: Only those with all of these.
            **filters: Any of `search`, `project`, `researcher`, `dataset`, `state`, `kind`,
                `since`, `until`, `before` and `limit`, as for `starling federation runs`.
        """
        pairs = [(name, str(value)) for name, value in filters.items() if value is not None]
        return list(self._call("runs", filters=pairs + [("tag", one) for one in _listed(tags)]))

    def submit(self, file: Path, **options: Any) -> str:
        """Submits one run, and returns its id. The options are those of `sweep`."""
        return self.sweep(file, {}, **options)[0]

    def sweep(self, file: Path, over: Mapping[str, Sequence[Any]], *, data: str | None = None,
              settings: Mapping[str, Any] | None = None, sites: Sequence[str] = (),
              minimum: int = 0, code: Path = "",
              config: Mapping[str, float | str] | None = None, script: Path = "",
              start_from: Path = "", project: str = "", tags: Sequence[str] = (),
              where: str = "", module: str = "", arguments: Sequence[str] = ()) -> list[str]:
        """Submits a run for each combination of values, and returns their ids.

        Args:
            file: A swarm file, a program, a Flower app's folder, or a model or run to evaluate.
            over: The values of each key, such as ``{"strategy.learning_rate": [0.01, 0.1]}``.
            data: The sites' data set, instead of `data.name`.
            settings: Overrides of the swarm file, by dotted key.
            sites: The first one aggregates. Default: all that offer the data set.
            minimum: It starts once so many sites are ready. Default: all.
            code: The script's folder, or one with client.py or a Flower app.
            config: Numbers, booleans and texts for the code.
            script: A training script that calls `starling.attach`.
            start_from: The model that the training starts from, its folder, or its run.
            project: The project that the runs belong to.
            tags: For finding them later.
            where: Only rows that meet this condition are used, such as ``"age >= 18"``.
            module: Instead of `script`: its name for ``python -m``.
            arguments: The script's command line, such as ``["--data", "{data}"]``.
        """
        if isinstance(arguments, str):
            raise TypeError(f"arguments: expected a list of words, found {arguments!r:.60}")
        if arguments:
            settings = {**(settings or {}), "script.arguments": _json(list(map(str, arguments)))}
        source = {"file": os.fspath(file), "code": os.fspath(code), "script": os.fspath(script),
                  "start_from": os.fspath(start_from), "module": module,
                  "over": [f"{key}={','.join(map(_text, values))}" for key, values in over.items()]}
        return self._submit(source, data, settings, sites, minimum, config, project, tags, where)

    def repeat(self, run: str, **options: Any) -> str:
        """Submits a run's plan again. It takes the options of `sweep` that name no file."""
        return self._submit({"repeats": run}, **options)[0]

    def extend(self, run: str, rounds: int, **options: Any) -> str:
        """As `repeat`, but starts from the run's model and trains so many rounds."""
        if rounds < 1:
            raise ValueError(f"rounds: expected at least 1, found {rounds}")
        return self._submit({"repeats": run, "more_rounds": rounds}, **options)[0]

    def _submit(self, source: Mapping[str, Any], data: str | None = None,
                settings: Mapping[str, Any] | None = None, sites: Sequence[str] = (),
                minimum: int = 0, config: Mapping[str, float | str] | None = None,
                project: str = "", tags: Sequence[str] = (), where: str = "") -> list[str]:
        overrides = {**(settings or {}), **({"data.name": data} if data else {}),
                     **({"data.where": _json(where)} if where else {})}
        return list(self._call(
            "submit", **source, minimum=minimum, project=project, tags=_listed(tags),
            sites=sites.split(",") if isinstance(sites, str) else list(sites),
            sets=[f"{key}={_text(value)}" for key, value in overrides.items()],
            config=[f"{key}={_json(value)}" for key, value in (config or {}).items()]))

    def tag(self, run: str, add: Sequence[str] = (), remove: Sequence[str] = ()) -> list[str]:
        """Changes a run's tags, and returns all that it has."""
        change = {"add": _listed(add), "remove": _listed(remove)}
        return list(self._call("tags", run=run, body=change)["tags"])

    def delete(self, run: str, reason: str = "") -> dict[str, bool]:
        """Deletes a run that has ended, at the hub and at its sites, which record the reason.

        Returns whether each site has confirmed that. Call it again to see which have since.
        """
        return dict(self._call("delete", run=run, reason=reason))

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

    def differences(self, runs: Sequence[str]) -> dict[str, list[str]]:
        """The settings, files, data and versions that differ, with a value for each run."""
        return dict(self._call("differences", runs=list(runs)))


def verify(folder: Path, signer: str = "") -> dict[str, Any]:
    """Checks a fetched folder offline, as `starling verify --json` does, or raises an error."""
    return dict(json.loads(
        _native.federation_call(os.fspath(folder), "verify", json.dumps({"signer": signer}))))
