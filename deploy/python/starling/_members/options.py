"""Checks the keywords of `train`, `join` and `minimise`."""
from __future__ import annotations

import dataclasses
import math
import numbers
import os
from typing import Any, Callable, Mapping

from starling._members.devices import read_devices
from starling.callbacks import Callback

HOST_KEYWORDS = ("key", "listen", "data", "certificate", "tls_key", "authority", "ledger")
RUN_KEYWORDS = ("on_round", "on_news", "virtual_time", "threads", "report", "metrics", "resume",
                "start_from", "callbacks", "progress", "initial_parameters", "config", "run_config",
                "signing_key", "devices", "adapters_only", "events", "background_checkpoints",
                "joint_model")
_PATHS = ("report", "resume", "start_from", "key", "data", "certificate", "tls_key", "authority",
          "ledger", "signing_key")
_TEXTS = ("metrics", "host", "listen", "ticket", "background_checkpoints")
_NEED_CLIENT = ("initial_parameters", "config", "run_config", "devices", "adapters_only",
                "joint_model")


@dataclasses.dataclass(frozen=True)
class Options:
    """`native` goes to the runtime, and has no entry for what was not given."""

    native: dict[str, Any]
    on_round: Callable[[Mapping[str, Any]], None] | None
    callbacks: list[Callback]
    progress: bool | None
    initial_parameters: Any
    config: Any
    run_config: Mapping[str, Any]
    devices: list[str]
    adapters_only: bool
    joint_model: bool


def read_options(keywords: Mapping[str, Any], has_client: bool) -> Options:
    """Raises TypeError for a value of the wrong type, ValueError for keywords that conflict."""
    given = {name: value for name, value in keywords.items() if value is not None}
    _check_types(given)
    _check_combinations(given, has_client)
    native: dict[str, Any] = {name: os.path.expanduser(os.fsdecode(given[name]))
                              for name in (*_PATHS, *_TEXTS) if name in given}
    native.update(virtual_time=bool(given.get("virtual_time")),
                  threads=int(given.get("threads", 0)))
    native.update({name: given[name] for name in ("on_news", "events") if name in given})
    return Options(native, given.get("on_round"), _callbacks(given.get("callbacks", ())),
                   given.get("progress"), given.get("initial_parameters"), given.get("config"),
                   given.get("run_config", {}), read_devices(given.get("devices")),
                   bool(given.get("adapters_only")), bool(given.get("joint_model")))


def read_bounds(low: Any, high: Any) -> tuple[list[float], list[float]]:
    """Checks the box of `minimise`."""
    lower, upper = [float(x) for x in low], [float(x) for x in high]
    if not lower or len(lower) != len(upper):
        raise ValueError(f"low has {len(lower)} numbers and high has {len(upper)}: expected one "
                         "for each coordinate in both")
    for index, (a, b) in enumerate(zip(lower, upper)):
        if not (math.isfinite(a) and math.isfinite(b) and a <= b):
            raise ValueError(f"coordinate {index}: expected finite bounds with low <= high, "
                             f"found {a} and {b}")
    return lower, upper


def _check_types(given: Mapping[str, Any]) -> None:
    checks: list[tuple[tuple[str, ...], Callable[[Any], bool], str]] = [
        (_PATHS, lambda value: isinstance(value, (str, os.PathLike)), "a path"),
        (("metrics", "listen"), lambda value: isinstance(value, str), 'an address, "HOST:PORT"'),
        (("host", "ticket"), lambda value: isinstance(value, str), "a text"),
        (("on_round", "on_news"), callable, "a function"),
        (("threads",), lambda value: isinstance(value, numbers.Integral), "a whole number"),
        (("events",), lambda value: isinstance(value, int) and value > 2,
         "a file descriptor from 3 on"),
        (("background_checkpoints",), lambda value: value in ("all", "latest"),
         '"all" or "latest"'),
        (("config",), lambda value: isinstance(value, Mapping) or callable(value),
         "a dict, or a function of the round that returns one"),
        (("run_config",), lambda value: isinstance(value, Mapping), "a dict")]
    for names, accepts, expected in checks:
        for name in names:
            if name in given and not accepts(given[name]):
                raise TypeError(f"{name}: expected {expected}, found {given[name]!r:.60}")
    if given.get("threads", 0) < 0:
        raise ValueError(f"threads: expected at least 0, found {given['threads']}")


def _check_combinations(given: Mapping[str, Any], has_client: bool) -> None:
    for name in given:
        if name in HOST_KEYWORDS and "host" not in given and "ticket" not in given:
            hint = "; the section `data` is a keyword of Swarm" if name == "data" else ""
            raise ValueError(f"{name} is for one of a swarm's hosts: pass host=NAME too{hint}")
        if name in _NEED_CLIENT and not has_client:
            raise ValueError(f"{name} is for Python members: pass a client too")
    if "signing_key" in given and ("host" in given or "ticket" in given):
        raise ValueError("signing_key is for a single process: a host signs with its own key")
    if given.get("adapters_only") and "report" not in given:
        raise ValueError("adapters_only is for the report: pass report=FOLDER too")
    if "signing_key" in given and "report" not in given:
        raise ValueError("signing_key signs the report: pass report=FOLDER too")
    if "initial_parameters" in given and "start_from" in given:
        raise ValueError("initial_parameters and start_from both name the first model: pass one")


def _callbacks(given: Any) -> list[Callback]:
    callbacks = list(given) if hasattr(given, "__iter__") else [given]
    for one in callbacks:
        if isinstance(one, type) or not all(
                hasattr(one, name) for name in ("on_start", "on_round", "on_end")):
            raise TypeError(f"callbacks: expected instances of starling.callbacks.Callback, found "
                            f"{one!r:.60}; a function of each round's figures goes in on_round")
    return callbacks
