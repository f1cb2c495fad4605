"""Turns keywords into the text of a swarm file, or into overrides of one."""
from __future__ import annotations

import datetime
import json
import os
from typing import Any, Iterator, Mapping

import numpy as np

SHORTCUTS = ("nodes", "seed", "name", "edition")  # keys of the section `swarm`
SECTIONS = ("swarm", "topology", "rounds", "coordination", "objective", "environment", "model",
            "strategy", "data", "aggregation", "server", "exchange", "secure_aggregation",
            "privacy", "adversaries", "links", "population", "checkpoint", "compliance", "faults",
            "evaluation", "supervision", "heartbeat", "radio", "hosts", "program", "script",
            "split")


def plain(value: Any, key: str = "a setting") -> Any:
    """Returns `value` in the types of JSON, without the keys whose value is None.

    `key` names it in the TypeError for other types.
    """
    if isinstance(value, np.timedelta64):
        value = value.astype("timedelta64[us]").item()
    if isinstance(value, datetime.timedelta):
        return f"{value // datetime.timedelta(microseconds=1)}us"
    if isinstance(value, np.floating):
        return float(str(value))  # float32(0.1) means 0.1
    if isinstance(value, (np.generic, np.ndarray)) and value.ndim == 0:
        return value.item()
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, Mapping):
        return {str(name): plain(one, f"{key}.{name}") for name, one in value.items()
                if one is not None}
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, (list, tuple, range)) or hasattr(value, "tolist"):
        return [plain(one, key) for one in value]
    raise TypeError(f"{key}: expected a number, text, path, timedelta, list or dict, "
                    f"found {type(value).__name__}")


def to_text(sections: Mapping[str, Any], beside_file: bool,
            overrides: Mapping[str, Any] | None = None) -> str:
    """Returns a whole swarm file or, beside a file, a JSON list of KEY=VALUE."""
    described: dict[str, Any] = {}
    for name, value in [*sections.items(), *(overrides or {}).items()]:
        if value is None:
            continue
        if name in SHORTCUTS:
            described.setdefault("swarm", {})[name] = plain(value, name)
        elif name in ("program", "script") and isinstance(value, (str, os.PathLike)):
            described.setdefault(name, {})["file"] = plain(value, name)
        elif isinstance(value, Mapping):
            described.setdefault(name, {}).update(plain(value, name))
        else:
            example = {"rounds": "max", "aggregation": "rule", "adversaries": "count"}.get(name)
            hint = f", for example {name}={{{example!r}: {value!r}}}" if example else ""
            raise ValueError(f"{name}: expected a section's keys, as in {name}={{...}}, "
                             f"not {value!r}{hint}")
    if isinstance(config := described.get("script", {}).get("config"), Mapping):
        described["script"]["config"] = [f"{key}={_json(one)}" for key, one in config.items()]
    if not beside_file:
        return _json(described)
    return json.dumps([f"{key}={value if isinstance(value, str) else _json(value)}"
                       for key, value in _leaves(described, "")])


def _json(value: Any) -> str:
    """The text is read as YAML, which has no surrogate pairs."""
    return json.dumps(value, ensure_ascii=False)


def _leaves(described: Mapping[str, Any], prefix: str) -> Iterator[tuple[str, Any]]:
    for name, value in described.items():
        if isinstance(value, Mapping) and name != "class_weights":  # its keys are classes
            yield from _leaves(value, f"{prefix}{name}.")
        else:
            yield prefix + name, value
