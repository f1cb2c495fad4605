"""Carries packets over a Network: by reference within this process, as bytes to others."""
from __future__ import annotations

import itertools
import threading
from typing import Any

from starling.calls import Network, Reply
from starling.flower import _codec
from starling.flower._clients import Clients

_CLOCK_SKEW_MAX = 60.0  # seconds; hosts reject each other beyond it


class Transport:
    """A node of this process is sent a key, under which its packet waits here.

    A model is thus held once, however many nodes it is sent to.
    """

    def __init__(self, clients: Clients | None, **network_options: Any) -> None:
        self._clients = clients
        self._packets: dict[bytes, _codec.Packet] = {}
        self._numbers = itertools.count()
        self._local: frozenset[int] = frozenset()
        self._ready = threading.Event()
        try:
            self.network = Network(self._handle, **network_options)
            if self.network.is_coordinator:
                self._local = frozenset(self.network.local_nodes)
            if clients is not None:
                clients.size = self.network.size
                clients.clock_skew_max = 0.0 if self.network.is_coordinator else _CLOCK_SKEW_MAX
        finally:
            self._ready.set()

    def send(self, node: int, packet: _codec.Packet) -> int:
        if self._clients is not None:
            self._clients.states.follow_caller()  # the ServerApp has seeded them by now
        return self.network.send(node, self._wrap(node, packet))

    def is_local(self, node: int) -> bool:
        return node in self._local

    def packet_of(self, reply: Reply) -> _codec.Packet:
        """Once for each reply that has a payload. Raises ValueError if it is malformed."""
        return self._unwrap(reply.node, reply.payload or b"")

    def _handle(self, node: int, payload: bytes) -> bytes:
        self._ready.wait()
        assert self._clients is not None
        return self._wrap(node, self._clients.handle(node, self._unwrap(node, payload)))

    def _wrap(self, node: int, packet: _codec.Packet) -> bytes:
        if node not in self._local:
            return _codec.to_bytes(packet)
        key = b"%d" % next(self._numbers)
        self._packets[key] = packet
        return key

    def _unwrap(self, node: int, payload: bytes) -> _codec.Packet:
        return self._packets.pop(payload) if node in self._local else _codec.from_bytes(payload)
