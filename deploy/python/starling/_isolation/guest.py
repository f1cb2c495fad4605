"""Inside the sandbox: runs the code as usual, and sends its calls of the runtime outside."""
from __future__ import annotations

import functools
import json
import os
import socket
import sys
import threading
from typing import Any

import numpy as np

from starling import _events, _native, _site_run
from starling._isolation.channel import Channel

_FORWARDED = ("describe", "exchange_start", "run", "private_step_begin", "network_open",
              "network_nodes", "network_send", "network_receive", "network_wait", "network_news",
              "network_stop", "network_close")


class Guest(Channel):
    """An exception of the code travels by reference, and so returns with its traceback."""

    def serve(self, name: str, arguments: list[Any]) -> Any:
        return getattr(arguments[0], name)(*arguments[1:])

    def plain(self, value: Any) -> Any:
        if isinstance(value, np.ndarray):
            return np.ascontiguousarray(value, np.float32).reshape(-1).data
        return value.item() if isinstance(value, np.generic) else value

    def vector_of(self, data: bytes, kind: str) -> Any:
        return np.frombuffer(data, kind)

    def pack_error(self, error: BaseException) -> Any:
        return error

    def unpack_error(self, error: Any) -> BaseException:
        if isinstance(error, BaseException):
            return error
        is_invalid, text, attributes = error
        found = ValueError(text) if is_invalid else RuntimeError(text)
        vars(found).update(attributes)
        return found


def main() -> None:
    guest = Guest(socket.socket(fileno=os.dup(0)))
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    threading.Thread(target=guest.listen, daemon=True, name="starling").start()
    for name in _FORWARDED:
        setattr(_native, name, functools.partial(guest.call, name))
    setattr(_native, "private_step_finish",
            lambda *arguments: guest.call("private_step_finish", *arguments).copy())
    setattr(_events, "write", lambda _, *event, **fields: guest.call("event", *event, fields))
    _site_run.main(json.loads(sys.argv[1]))


if __name__ == "__main__":
    main()
