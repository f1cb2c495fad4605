"""What the Grid of a run and the Grid that records a ServerApp have in common."""
from __future__ import annotations

import abc
import itertools
import logging
import secrets
import time
from typing import Any, Iterable

from flwr.app import Context, Message, RecordDict
from flwr.serverapp import Grid

from starling.flower import _internals
from starling.flower._messages import FIRST_NODE_ID, Request, app_label
from starling.flower._project import Project

_log = logging.getLogger("starling.flower")
_POLLS_BEFORE_HINT = 3  # a legacy server polls every five seconds
_SECONDS_BEFORE_HINT = 9.0


class BaseGrid(Grid):
    """The run's identity, and the checks of outgoing messages."""

    def __init__(self, project: Project, size: int) -> None:
        self.stop_reason: str | None = None
        self._project = project
        self._size = size
        self._run = _internals.make_run(secrets.randbits(63), f"{project.publisher}/{project.name}",
                                        project.version, project.overrides)
        self._message_numbers = itertools.count(1)
        self._polls: list[float] | None = []  # None once a message is sent
        _internals.set_identity(self._run.run_id)

    def server_context(self) -> Context:
        return Context(run_id=self._run.run_id, node_id=_internals.SERVER_NODE_ID, node_config={},
                       state=RecordDict(), run_config=dict(self._project.run_config))

    def stop(self, reason: str) -> None:
        """From now on every call raises, also on threads that are waiting for replies."""
        self.stop_reason = self.stop_reason or reason

    def set_run(self, run: Any) -> None:
        if getattr(run, "run_id", run) != self._run.run_id:
            raise ValueError("this Grid belongs to one run")

    @property
    def run(self) -> Any:
        return self._run

    def create_message(self, content: RecordDict, message_type: str, dst_node_id: int,
                       group_id: str, ttl: float | None = None) -> Message:
        return Message(content, dst_node_id, message_type, ttl=ttl, group_id=group_id)

    def get_node_ids(self) -> list[int]:
        self._check_running()
        nodes = [FIRST_NODE_ID + node for node in self._reachable_nodes()]
        polls = self._polls
        if polls is not None:
            polls.append(time.monotonic())
            if len(polls) > _POLLS_BEFORE_HINT and polls[-1] - polls[0] > _SECONDS_BEFORE_HINT:
                self._polls = None
                _log.warning("the ServerApp has sent nothing yet; it may be waiting for more "
                             "than the %d nodes that there are", len(nodes))
        return nodes

    def pull_messages(self, reply_to_message_ids: Iterable[str] | None = None, *,
                      message_ids: Iterable[str] | None = None) -> list[Message]:
        """`message_ids` is the older name. Without ids, all replies that have arrived."""
        if reply_to_message_ids is not None and message_ids is not None:
            raise ValueError("pull_messages takes reply_to_message_ids or message_ids, not both")
        ids = message_ids if reply_to_message_ids is None else reply_to_message_ids
        return self._pull(None if ids is None else list(dict.fromkeys(ids)))

    @abc.abstractmethod
    def _pull(self, message_ids: list[str] | None) -> list[Message]:
        """The replies to these messages, or to all."""

    def _reachable_nodes(self) -> Iterable[int]:
        return range(self._size)

    def _check_running(self) -> None:
        if self.stop_reason is not None:
            raise _internals.RunStopped(self.stop_reason)

    def _accept(self, message: Message) -> tuple[int, Request]:
        """Gives the message an id, and returns its node. Raises ValueError if it cannot be sent."""
        self._check_running()
        self._polls = None
        metadata = message.metadata
        if metadata.reply_to_message_id or not message.has_content() or not metadata.ttl > 0:
            raise ValueError("a ServerApp sends messages with content and a positive TTL, and "
                             f"no replies: {metadata}")
        _internals.set_message_id(message, f"{self._run.run_id:x}-{next(self._message_numbers)}")
        return metadata.dst_node_id - FIRST_NODE_ID, Request(
            app=app_label(self._project), run_config=self._project.run_config,
            run_id=self._run.run_id, message_id=metadata.message_id,
            message_type=metadata.message_type, group_id=metadata.group_id,
            created_at=metadata.created_at, ttl=metadata.ttl)
