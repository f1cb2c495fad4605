"""The one connection of this process to its host. Only the first rank has it."""
from __future__ import annotations

import io
import json
import os
import socket
import time
from typing import Any, Mapping

import numpy as np

from starling.client import Array

_socket: socket.socket | None = None
_reader: io.BufferedReader | None = None
_last_sign = 0.0


def place() -> dict[str, Any] | None:
    """Returns what the host has said of this node; None without a host."""
    text = os.environ.get("_STARLING_NODE")
    return dict(json.loads(text)) if text else None


def open_socket(address: str) -> socket.socket:
    """An address with a slash is a path. It may be longer than a socket's address can be."""
    connection = socket.socket(socket.AF_UNIX)
    if "/" not in address:
        connection.connect("\0" + address)
        return connection
    file = os.open(address, os.O_PATH)
    try:
        connection.connect(f"/proc/self/fd/{file}")
    finally:
        os.close(file)
    return connection


def connect(address: str) -> None:
    global _socket, _reader
    _socket = open_socket(address)
    _socket.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4 << 20)
    _reader = _socket.makefile("rb")
    os.register_at_fork(after_in_child=_forget)


def _forget() -> None:
    """A loader's workers must not keep the connection of a script that has died."""
    global _socket
    if _socket is not None:
        os.close(_socket.detach())
    _socket = None


def send(line: Mapping[str, Any], *payloads: Any) -> None:
    if _socket is not None:
        _socket.sendall(json.dumps(line, allow_nan=False).encode(errors="replace") + b"\n")
        for payload in payloads:
            _socket.sendall(payload)


def report_progress(*_: Any) -> None:
    """Restarts the host's `script.answer_within`."""
    global _last_sign
    if time.monotonic() - _last_sign > 0.2:
        _last_sign = time.monotonic()
        send({"do": "wait"})


def payload_for(line: Mapping[str, Any]) -> Array:
    """Returns room for what follows this line."""
    if "parameters" in line:
        return np.empty(line["parameters"], np.float32)
    return np.empty(line.get("bytes", 0), np.uint8)


def receive() -> tuple[dict[str, Any], Array]:
    if _socket is None or _reader is None:
        raise RuntimeError("only the process that Starling has started can train: start several "
                           "with --ranks, and not by spawning or forking")
    text = _reader.readline()
    line = json.loads(text) if text else {}
    payload = payload_for(line)
    if not text or _reader.readinto(payload.data.cast("B")) != payload.nbytes:
        os._exit(1)  # the host is gone
    return line, payload
