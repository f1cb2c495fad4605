"""Decides whether a run has failed. Flower's strategies go on even if every client fails."""
from __future__ import annotations

import collections
import logging

from flwr.app import Message

from starling.flower._internals import legacy_failure

_log = logging.getLogger("starling.flower")
_REASON_CHARACTERS_MAX = 500


def failure_of(reply: Message) -> str | None:
    """Why a reply is no result, in either API."""
    if reply.has_error():
        return reply.error.reason or f"error {reply.error.code}"
    return legacy_failure(reply.content)


class Outcomes:
    """Counts the results and failures of a run by message type. Not thread-safe."""

    def __init__(self) -> None:
        self._total: collections.Counter[str] = collections.Counter()
        self._failed: collections.Counter[str] = collections.Counter()
        self._reasons: dict[str, str] = {}
        self._last_training_failed: dict[int, bool] = {}

    def add(self, node: int, message_type: str, failure: str | None) -> None:
        self._total[message_type] += 1
        if message_type.partition(".")[0] == "train":
            self._last_training_failed[node] = failure is not None
        if failure is not None:
            self._failed[message_type] += 1
            self._reasons[message_type] = f"node {node}: {failure[:_REASON_CHARACTERS_MAX]!r}"

    def check(self) -> None:
        """Raises RuntimeError if nothing succeeded, or if every node failed its last training.

        Other failures are logged.
        """
        summary = "; ".join(f"{count} of {self._total[kind]} {kind} messages failed, the last "
                            f"on {self._reasons[kind]}" for kind, count in self._failed.items())
        if not summary:
            return
        trainings = self._last_training_failed.values()
        if self._failed == self._total or (trainings and all(trainings)):
            raise RuntimeError(f"every client failed: {summary}")
        _log.warning("%s", summary)
