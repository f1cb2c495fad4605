"""Decides whether a client's exception is a missing reply, or ends the run."""
from __future__ import annotations

import copy
import math
import sys
import threading
import traceback
from typing import Any, Callable, Mapping


class Failures:
    """Tolerates as many failures in a round as `rounds.quorum` leaves room for."""

    def __init__(self, info: Mapping[str, Any], warn: Callable[[str], None]) -> None:
        self.last: Exception | None = None
        drawn = max(1, round(info["nodes"] * info["sample"]))
        self._spare = drawn - max(1, math.ceil(info["quorum"] * drawn - 1e-9))
        # Among a few neighbours, a quorum has no room: a node passes its model on instead.
        self.passes_model_on = info["topology"] not in ("star", "mesh", "hierarchical")
        self._common_rounds = info["mode"] != "asynchronous"
        self._rounds: dict[str, dict[int, int]] = {}  # by method and node, while it fails
        self._lock = threading.Lock()
        self._warn = warn

    def while_alone(self) -> Failures:
        """Returns what tolerates every failure, because the swarm has its result by then."""
        alone = copy.copy(self)
        alone._spare, alone.passes_model_on = sys.maxsize, False
        alone._warn = lambda text: self._warn("evaluation.alone lacks a figure:\n"
                                              + text.partition("\n")[2])
        return alone

    def clear(self, node: int, method: str) -> None:
        with self._lock:
            self._rounds.get(method, {}).pop(node, None)

    def tolerate(self, node: int, method: str, number: int, error: Exception) -> bool:
        with self._lock:
            failing = self._rounds.setdefault(method, {})
            failing[node] = number if self._common_rounds else 0
            if list(failing.values()).count(failing[node]) > self._spare:
                return False
        self.last = error
        self._warn(f"round {number} goes on without {method} of node {node}, which has failed:\n"
                   + "".join(traceback.format_exception(error)).rstrip())
        traceback.clear_frames(error.__traceback__)  # they may hold the memory that ran out
        return True
