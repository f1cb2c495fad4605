"""Requests to the nodes of a swarm and their replies, in one process or across hosts."""
from __future__ import annotations

import atexit
import difflib
import json
import math
import operator
import os
import threading
import time
import traceback
import warnings
from types import TracebackType
from typing import Any, Callable, Mapping, NamedTuple, Union

from starling import _native

Path = Union[str, "os.PathLike[str]"]
Handler = Callable[[int, bytes], bytes]

_HOST_KEYWORDS = ("key", "listen", "certificate", "tls_key", "authority")
_SIGNAL_INTERVAL = 0.1  # seconds between two checks for Ctrl-C and news while waiting


class Reply(NamedTuple):
    """The answer to one request: a payload or an error."""

    id: int  #: What `Network.send` returned.
    node: int
    payload: bytes | None
    error: str | None  #: The handler's traceback, or what happened to the node's host.


class Network:
    """Nodes that answer requests. Each node is an actor that calls ``handler(node, payload)``.

    >>> with Network(lambda node, payload: payload * node, nodes=3) as network:
    ...     request = network.send(2, b"ab")
    ...     network.receive(None)
    [Reply(id=1, node=2, payload=b'abab', error=None)]

    The coordinator sends the requests: the only process, or the first host of `hosts.list`. Its
    constructor waits for all hosts, or for `rounds.quorum` after `hosts.start_within`.

    nodes, file, settings: the number of nodes, a swarm file, and dotted keys that override it.
    host: the name of this process in the file's `hosts.list`; with `key`, `listen`, `certificate`,
        `tls_key` and `authority` as for `starling node`.
    ticket: instead of a file and a host, what `starling invite` has printed.
    threads: how many handlers run at once; 0: as many as there are usable cores.
    on_news: called with notices about other hosts, from `nodes`, `receive` and `serve`.

    Raises ValueError for invalid settings, and for protections such as aggregation rules and
    checkpoints, which would not apply. Other settings without effect give a UserWarning.
    """

    size: int  #: Nodes of all hosts, numbered from 0.
    local_nodes: list[int]  #: The nodes whose handler runs in this process.
    is_coordinator: bool

    def __init__(self, handler: Handler, *, nodes: int | None = None, file: Path | None = None,
                 settings: Mapping[str, Any] | None = None, host: str | None = None,
                 ticket: str | None = None, threads: int = 0,
                 on_news: Callable[[str], None] | None = None, **as_host: Path) -> None:
        _check_host_arguments(file, host, ticket, as_host)
        if not callable(handler):
            raise TypeError(f"handler must be a function of a node and bytes, not {handler!r}")
        if operator.index(threads) < 0:
            raise ValueError(f"threads must be 0 or more, not {threads}")
        described = dict(settings or {})
        if nodes is not None:
            described["swarm.nodes"] = operator.index(nodes)
        has_file = file is not None or ticket is not None
        text = _as_overrides(described) if has_file else _as_swarm_file(described)
        options = dict(as_host, host=host, ticket=ticket, threads=threads)
        self._handler, self._on_news = handler, on_news
        self._in_handler = threading.local()
        self._process = os.getpid()
        self._network, self.size, self.local_nodes, self.is_coordinator, unused = (
            _native.network_open(text, os.fspath(file or ""), options, self._handle))
        atexit.register(self.close)
        try:
            for message in unused:
                warnings.warn(message, UserWarning, stacklevel=2)
            self._wait_until("started")
        except BaseException as error:
            self.__exit__(type(error), error, None)
            raise

    def __enter__(self) -> Network:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        """Closes; after an exception on the coordinator, `serve` raises on the other hosts."""
        succeeded = kind is None or isinstance(error, SystemExit) and not error.code
        self._close("" if succeeded else type(error).__name__)

    def nodes(self) -> list[int]:
        """Returns the reachable nodes. A host other than the coordinator returns only its own."""
        self._report_news()
        return _native.network_nodes(self._network)

    def send(self, node: int, payload: bytes) -> int:
        """Sends a request of at most 2 GiB and returns its id, without waiting.

        A node handles one request at a time, in order, and each at most once.
        """
        if not 0 <= operator.index(node) < self.size:
            raise ValueError(f"there is no node {node} (accepted: 0 to {self.size - 1})")
        return _native.network_send(self._network, node, _as_bytes(payload, "the payload"))

    def receive(self, timeout: float | None) -> list[Reply]:
        """Waits for a reply and returns all that have arrived. Each request gets exactly one.

        Returns an empty list after `timeout` seconds (None: no limit), or if the network is closed.
        """
        if timeout is not None and math.isnan(timeout):
            raise ValueError("timeout must be a number of seconds or None, not NaN")
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        ended = False
        while True:
            self._report_news()
            seconds = min(max(deadline - time.monotonic(), 0.0), _SIGNAL_INTERVAL)
            replies = _native.network_receive(self._network, seconds)
            if replies or ended or time.monotonic() >= deadline:
                return [Reply(*reply) for reply in replies]
            ended = _native.network_wait(self._network, "ended", 0.0)

    def serve(self) -> None:
        """On other hosts: answers requests until the coordinator closes.

        Raises RuntimeError if the coordinator fails, does not connect within `hosts.start_within`,
        or is lost for `hosts.return_within`.
        """
        if self.is_coordinator:
            raise RuntimeError("the coordinator sends requests; only the other hosts serve")
        self._wait_until("ended")

    def close(self) -> None:
        """Fails the open requests and disconnects.

        Handlers that still run get a KeyboardInterrupt, and are waited for.
        """
        self._close("")

    def _close(self, failure: str) -> None:
        if os.getpid() != self._process:
            return  # a forked child has none of the threads
        if getattr(self._in_handler, "active", False):
            raise RuntimeError("a handler cannot close its own network")
        _native.network_stop(self._network, failure)
        while not _native.network_wait(self._network, "idle", _SIGNAL_INTERVAL):
            pass
        _native.network_close(self._network)
        atexit.unregister(self.close)

    def _handle(self, node: int, payload: bytes) -> bytes | str:
        """Runs on a thread of the runtime, and returns the reply or the error's text."""
        self._in_handler.active = True
        try:
            return _as_bytes(self._handler(node, payload), "the handler's reply")
        except BaseException as error:  # pylint: disable=broad-except
            trace = error.__traceback__ and error.__traceback__.tb_next
            return "".join(traceback.format_exception(type(error), error, trace)).rstrip()

    def _wait_until(self, stage: str) -> None:
        try:
            while not _native.network_wait(self._network, stage, _SIGNAL_INTERVAL):
                self._report_news()
        finally:
            self._report_news()

    def _report_news(self) -> None:
        for text in _native.network_news(self._network):
            if self._on_news is not None:
                self._on_news(text)


def exchange_start(text: str, file: str, options: Mapping[str, Any], payload: bytes, *,
                   absent: list[str] | None = None) -> bytes | None:
    """Before a run on hosts: returns the payload of the first host that has one.

    text, file, options: those of the run.
    payload: this host's, at most 2 GiB; empty if it has no client.
    absent: gets the names of the absent hosts, for the run's option "absent".

    Returns None if the others are already running or take no part in this exchange.
    Raises RuntimeError if the connected hosts do not form a quorum.
    """
    agreed, missing = _native.exchange_start(text, file, dict(options),
                                             _as_bytes(payload, "the payload"))
    if absent is not None:
        absent.extend(missing)
    return agreed


def make_key(path: Path) -> str:
    """Writes a new key file as `starling keygen` does, and returns the peer id for `hosts.list`."""
    return _native.make_key(os.fspath(path))


def _as_bytes(value: object, what: str) -> bytes:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value)
    raise TypeError(f"{what} must be bytes, not {type(value).__name__}")


def _check_host_arguments(file: Path | None, host: str | None, ticket: str | None,
                          as_host: Mapping[str, Path]) -> None:
    known = [*_HOST_KEYWORDS, "nodes", "file", "settings", "host", "ticket", "threads", "on_news"]
    for name, value in as_host.items():
        if name not in _HOST_KEYWORDS:
            nearest = difflib.get_close_matches(name, known, n=1)
            hint = f"; did you mean '{nearest[0]}'?" if nearest else ""
            raise TypeError(f"Network() got an unexpected keyword argument '{name}'{hint}")
        if value is not None and host is None and ticket is None:
            raise ValueError(f"{name} is for one of several hosts: give host or ticket too")
    if ticket is not None and (file or host or as_host.get("key")):
        raise ValueError("a ticket holds the swarm file, the host and its key: give none of them")
    if host is not None and not as_host.get("key"):
        raise ValueError(f"host '{host}' needs its key: the file that `starling keygen` writes")


def _as_overrides(settings: Mapping[str, Any]) -> str:
    def text(value: Any) -> str:
        is_text = isinstance(value, (str, os.PathLike))
        return str(os.fspath(value)) if is_text else json.dumps(value, default=os.fspath)

    return json.dumps([f"{key}={text(value)}" for key, value in settings.items()])


def _as_swarm_file(settings: Mapping[str, Any]) -> str:
    document: dict[str, Any] = {}
    for key, value in settings.items():
        *sections, name = key.split(".")
        place = document
        for section in sections:
            place = place.setdefault(section, {})
        place[name] = value
    return json.dumps(document, default=os.fspath)
