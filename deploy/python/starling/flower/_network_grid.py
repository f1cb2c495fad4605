"""The Grid through which a ServerApp reaches Starling's actors."""
from __future__ import annotations

import dataclasses
import logging
import math
import threading
import time
from typing import Iterable

from flwr.app import Message

from starling.calls import Reply
from starling.flower import _messages
from starling.flower._grid import BaseGrid
from starling.flower._internals import (DEFAULT_TTL, MESSAGE_UNAVAILABLE, REPLY_MESSAGE_UNAVAILABLE,
                                        SERVER_NODE_ID, ErrorCode)
from starling.flower._messages import FIRST_NODE_ID, Request
from starling.flower._outcomes import Outcomes, failure_of
from starling.flower._project import Project
from starling.flower._transport import Transport

_STOP_CHECK_SECONDS = 0.2  # how soon a waiting thread notices stop(); replies wake it at once


@dataclasses.dataclass
class _Call:
    node: int
    request: Request
    reply: Message | None = None
    timed_out: bool = False

    def error(self, code: int, reason: str) -> Message:
        return _messages.error_reply(self.request, self.node, code, reason)


class NetworkGrid(BaseGrid):
    """Thread-safe: a legacy server sends each message from a thread of its own.

    One waiting thread at a time receives from the network, and files the replies for all.
    """

    def __init__(self, project: Project, transport: Transport) -> None:
        super().__init__(project, transport.network.size)
        self._transport = transport
        self._changed = threading.Condition()  # guards all below
        self._receiving = False
        self._calls: dict[str, _Call] = {}  # by message id, until the reply is pulled
        self._in_flight: dict[int, _Call] = {}  # by the network's id, until the reply arrives
        self._outcomes = Outcomes()
        self._warned = False

    def push_messages(self, messages: Iterable[Message]) -> list[str]:
        message_ids = self._push(messages)
        with self._changed:
            self._warn_of_overlap(self._in_flight.values())
        return message_ids

    def _warn_of_overlap(self, calls: Iterable[_Call]) -> None:
        if not self._warned and any(self._transport.is_local(one.node) for one in calls):
            self._warned = True
            logging.getLogger("starling.flower").warning(
                "the ServerApp goes on while clients of its process work, and meanwhile shares "
                "their global random generators; --processes separates them")

    def _push(self, messages: Iterable[Message]) -> list[str]:
        # All are copied before the first is sent: a client may share globals with the server.
        packed = []
        for message in messages:
            call = _Call(*self._accept(message))
            packed.append((call, _messages.pack_request(call.request, message.content)))
        with self._changed:
            for call, packet in packed:
                if 0 <= call.node < self._size:
                    self._in_flight[self._transport.send(call.node, packet)] = call
                else:
                    call.reply = call.error(ErrorCode.NODE_UNAVAILABLE, "there is no such node")
                self._calls[call.request.message_id] = call
        return [call.request.message_id for call, _ in packed]

    def _pull(self, message_ids: list[str] | None) -> list[Message]:
        with self._changed:
            self._receive(0)
            return self._take(list(self._calls) if message_ids is None else message_ids)

    def send_and_receive(self, messages: Iterable[Message], *,
                         timeout: float | None = None) -> list[Message]:
        """The replies are in the order of the nodes, so that sums over them are reproducible."""
        message_ids = self._push(messages)
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        with self._changed:
            waiting = [self._calls[key] for key in reversed(message_ids) if key in self._calls]
            while waiting and (remaining := deadline - time.monotonic()) > 0:
                lifetime = waiting[-1].request.expires_at - time.time()
                if waiting[-1].reply is not None or lifetime < 0:
                    waiting.pop()
                else:
                    self._receive(min(remaining, lifetime, _STOP_CHECK_SECONDS))
            for call in waiting:
                call.timed_out = True
            self._warn_of_overlap(waiting)
            return self._take(message_ids)

    def finish(self) -> None:
        """Raises RuntimeError if every client has failed."""
        with self._changed:
            for call in self._calls.values():
                if call.timed_out:
                    self._outcomes.add(call.node, call.request.message_type,
                                       "no reply within the timeout")
            self._outcomes.check()

    def _reachable_nodes(self) -> Iterable[int]:
        return self._transport.network.nodes()

    def _receive(self, seconds: float) -> None:
        """Waits for any reply. The lock is held on entry and on return, but not while waiting."""
        self._check_running()
        if self._receiving:
            self._changed.wait(seconds)
            return
        self._receiving = True
        self._changed.release()
        try:
            replies = self._transport.network.receive(seconds)
        finally:
            self._changed.acquire()
            self._receiving = False
            self._changed.notify_all()
        for reply in replies:
            call = self._in_flight.pop(reply.id)
            answer = self._read(reply, call)
            call.reply = _expired(call) or answer

    def _read(self, reply: Reply, call: _Call) -> Message:
        if reply.error is not None:
            return call.error(ErrorCode.NODE_UNAVAILABLE, reply.error)
        try:
            answer = _messages.unpack_reply(self._transport.packet_of(reply), call.request,
                                            call.node)
        except ValueError as error:
            return call.error(ErrorCode.UNKNOWN, str(error))
        if time.time() - answer.metadata.ttl > answer.metadata.created_at:
            return call.error(REPLY_MESSAGE_UNAVAILABLE, "the reply's TTL has expired")
        return answer

    def _take(self, message_ids: list[str]) -> list[Message]:
        replies = []
        for message_id in message_ids:
            call = self._calls.get(message_id)
            reply = self._unknown(message_id) if call is None else call.reply or _expired(call)
            if reply is None:
                continue
            replies.append(reply)
            if call is not None:
                del self._calls[message_id]
                self._outcomes.add(call.node, call.request.message_type, failure_of(reply))
        return sorted(replies, key=lambda reply: reply.metadata.src_node_id)

    def _unknown(self, message_id: str) -> Message:
        request = Request("", {}, self.run.run_id, message_id, "query", "", time.time(),
                          DEFAULT_TTL)
        return _messages.error_reply(request, SERVER_NODE_ID - FIRST_NODE_ID,
                                     MESSAGE_UNAVAILABLE,
                                     "no message with this id is waiting for its reply")


def _expired(call: _Call) -> Message | None:
    if time.time() > call.request.expires_at:
        return call.error(MESSAGE_UNAVAILABLE, f"the TTL of {call.request.ttl:g} s has expired")
    return None
