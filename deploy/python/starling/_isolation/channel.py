"""Calls in both directions over one socket, from any thread. Only plain values cross it.

A message is the length of its JSON text, that text, and the bytes and vectors that it names.
"""
from __future__ import annotations

import itertools
import json
import queue
import socket
import threading
from typing import Any, Callable

TEXT_BYTES_MAX, PART_BYTES_MAX, CALLS_MAX = 256 << 20, 8 << 30, 256


class Channel:
    """A subclass says what the other side may call, and how objects and errors travel."""

    def __init__(self, connection: socket.socket) -> None:
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4 << 20)
        self._socket, self._reader = connection, connection.makefile("rb")
        self._sending = threading.Lock()
        self._numbers = itertools.count()
        self._waiting: dict[int, queue.SimpleQueue[Any]] = {}
        self._idle: list[queue.SimpleQueue[Any]] = []
        self._workers: list[queue.SimpleQueue[Any]] = []
        self._objects: dict[int, Any] = {}  # this side's, which the other knows by number

    def serve(self, name: str, arguments: list[Any]) -> Any:
        raise NotImplementedError

    def proxy_of(self, number: int) -> Reference:
        return Reference(number)

    def plain(self, value: Any) -> Any:
        """A vector becomes a memoryview."""
        return value

    def vector_of(self, data: bytes, _kind: str) -> Any:
        return data

    def pack_error(self, error: BaseException) -> Any:
        raise NotImplementedError

    def unpack_error(self, error: Any) -> BaseException:
        raise NotImplementedError

    def call(self, name: str, *arguments: Any) -> Any:
        number = next(self._numbers)
        answer = self._waiting[number] = queue.SimpleQueue()
        self._send("call", number, [name, list(arguments)])
        kind, value = answer.get()
        if kind == "error":
            raise self.unpack_error(value)
        return value

    def listen(self) -> None:
        """Returns when the other side has closed. Raises ValueError for a malformed message."""
        try:
            while True:
                size = int.from_bytes(self._read(4, 4), "little")
                kind, number, value = json.loads(self._read(size, TEXT_BYTES_MAX))
                if kind == "call":
                    self._worker().put((number, self._unpack(value)))
                else:
                    self._waiting.pop(number).put((kind, self._unpack(value)))
        except (EOFError, ConnectionError):
            return
        except (LookupError, TypeError, RecursionError) as error:
            raise ValueError(f"a malformed message: {error!r}") from None
        finally:
            for calls in self._workers:
                calls.put(None)

    def _worker(self) -> queue.SimpleQueue[Any]:
        """The one that has worked last, since PyTorch starts threads for each that calls it."""
        if self._idle:
            return self._idle.pop()
        if len(self._workers) >= CALLS_MAX:
            raise ValueError(f"more than {CALLS_MAX} calls at once")
        calls: queue.SimpleQueue[tuple[int, Any] | None] = queue.SimpleQueue()
        self._workers.append(calls)

        def work() -> None:
            while call := calls.get():
                self._answer(*call, lambda: self._idle.append(calls))

        threading.Thread(target=work, daemon=True, name="starling").start()
        return calls

    def _answer(self, number: int, call: Any, on_done: Callable[[], None]) -> None:
        try:
            kind, value = "result", self.serve(*call)
        except BaseException as error:
            kind, value = "error", self.pack_error(error)
        on_done()
        self._send(kind, number, value)

    def _send(self, kind: str, number: int, value: Any) -> None:
        parts: list[Any] = []
        text = json.dumps([kind, number, self._pack(value, parts)]).encode()
        with self._sending:
            for part in len(text).to_bytes(4, "little") + text, *parts:
                self._socket.sendall(part)

    def _read(self, size: int, most: int) -> bytes:
        if not 0 <= size <= most:
            raise ValueError(f"a message has {size} bytes, of at most {most}")
        data = self._reader.read(size)
        if len(data) < size:
            raise EOFError
        return data

    def _pack(self, value: Any, parts: list[Any]) -> Any:
        value = self.plain(value)
        if value is None or isinstance(value, (int, float, str)):
            return value
        if isinstance(value, (list, tuple)):
            return ["list" if isinstance(value, list) else "tuple",
                    [self._pack(one, parts) for one in value]]
        if isinstance(value, dict):
            return ["dict", [self._pack(one, parts) for one in value.items()]]
        if isinstance(value, (bytes, bytearray)):
            parts.append(value)
            return ["bytes", len(value)]
        if isinstance(value, memoryview):
            parts.append(value)
            return ["vector", value.nbytes, value.format]
        if isinstance(value, Reference):
            return ["yours", value.number]
        self._objects[number := next(self._numbers)] = value
        return ["mine", number]

    def _unpack(self, value: Any) -> Any:
        if not isinstance(value, list):
            return value
        kind, content = value[:2]
        if kind == "bytes":
            return self._read(content, PART_BYTES_MAX)
        if kind == "vector":
            return self.vector_of(self._read(content, PART_BYTES_MAX), value[2])
        if kind in ("yours", "mine"):
            return self._objects[content] if kind == "yours" else self.proxy_of(content)
        return {"list": list, "tuple": tuple, "dict": dict}[kind](map(self._unpack, content))


class Reference:
    """To an object of the other side."""

    def __init__(self, number: int) -> None:
        self.number = number
