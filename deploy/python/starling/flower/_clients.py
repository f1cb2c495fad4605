"""Runs one ClientApp for the nodes of this process, each with a Context of its own."""
from __future__ import annotations

import copy
import logging
import threading
import time
from typing import Any, Callable, Sequence

from flwr.app import Context, Message, RecordDict
from flwr.clientapp import ClientApp

from starling._members.devices import device_for
from starling._members.random_states import RandomStates
from starling.flower import _codec, _messages
from starling.flower._internals import MESSAGE_UNAVAILABLE, ErrorCode, adds_local_noise
from starling.flower._messages import FIRST_NODE_ID, Request
from starling.flower._project import Project, load_component

_log = logging.getLogger("starling.flower")


class Clients:
    """Thread-safe, given that each node handles one message at a time.

    At most `threads` nodes are inside the app at once. With one, apps may keep a model in a
    global variable, and each node has its own state of the global random generators.
    """

    def __init__(self, project: Project, threads: int, devices: Sequence[str] = ()) -> None:
        self.size = 0  #: The number of nodes on all hosts; set before the first message.
        self.prepare_thread: Callable[[], None] = lambda: None
        self.clock_skew_max = 0.0  #: Seconds by which the server's clock may be behind.
        self.omitted: list[str] | None = None  #: Without a server: the arrays that replies lack.
        self.run_app: Callable[..., Any] = lambda app, *arguments: app(*arguments)
        self.states = RandomStates()
        self._project, self._devices = project, devices
        self._app: ClientApp = load_component(project, "clientapp", ClientApp)
        self.states.secret = adds_local_noise(self._app)
        self._slots = threading.BoundedSemaphore(threads)
        self._contexts: dict[int, Context] = {}
        self._states: dict[int, RecordDict] = {}
        self._logged: set[str] = set()

    def call(self, node: int, request: Request, message: Message) -> _codec.Packet:
        """The reply. What the app raises is passed on, and leaves the node's state as it was."""
        with self._slots, self.states.of(node):
            self.prepare_thread()
            context = self._context(node, request)
            state = self._states.get(node)
            context.state = copy.deepcopy(state) if state else RecordDict()
            try:
                reply = self.run_app(self._app, message, context)
            except SystemExit as request_to_exit:
                raise RuntimeError(f"the ClientApp called exit({request_to_exit.code!r})"
                                   ) from request_to_exit
            if not isinstance(reply, Message):
                raise TypeError(f"the ClientApp returned a {type(reply).__name__} for "
                                f"{request.message_type}, not a Message")
            # Copied before the next node runs, which may change records that the app shares.
            packet = _messages.pack_reply(reply)
            if context.state or state:
                self._states[node] = copy.deepcopy(context.state)
            return packet

    def handle(self, node: int, packet: _codec.Packet) -> _codec.Packet:
        """The reply to a request; an error reply if the app raises."""
        request, message = _messages.unpack_request(packet, node)
        own = _messages.app_label(self._project)
        if request.app != own:
            code = ErrorCode.LOAD_CLIENT_APP_EXCEPTION
            reason = f"this node has the app {own}, the server {request.app}"
        elif time.time() > request.expires_at + self.clock_skew_max:
            code, reason = MESSAGE_UNAVAILABLE, "the message expired before its turn"
        else:
            try:
                return self.call(node, request, message)
            except Exception as error:
                code = ErrorCode.CLIENT_APP_RAISED_EXCEPTION
                reason = f"{type(error).__name__}: {error}"
                self._log_failure(node, request, error)
        return _messages.pack_reply(_messages.error_reply(request, node, code, reason))

    def save_state(self, node: int) -> bytes:
        fields = {"omitted": self.omitted} if self.omitted else {}
        return _codec.to_bytes(_codec.pack(fields, self._states.get(node, RecordDict())))

    def load_state(self, node: int, data: bytes) -> None:
        fields, state = _codec.unpack(_codec.from_bytes(data))
        self._states[node] = state or RecordDict()
        self.omitted = fields.get("omitted", self.omitted)

    def forget_state(self, node: int) -> None:
        self._states.pop(node, None)

    def _context(self, node: int, request: Request) -> Context:
        context = self._contexts.get(node)
        if context is None or context.run_id != request.run_id:
            if context is not None:  # the server has restarted
                self._states.pop(node, None)
            self._check_overrides(request)
            context = self._contexts[node] = Context(
                run_id=request.run_id, node_id=FIRST_NODE_ID + node, state=RecordDict(),
                node_config={"partition-id": node, "num-partitions": self.size,
                             **device_for(self._devices, node), **self._project.node_config},
                run_config=dict(request.run_config))
        return context

    def _check_overrides(self, request: Request) -> None:
        for key, value in self._project.overrides.items():
            if repr(request.run_config.get(key)) != repr(value) and key not in self._logged:
                self._logged.add(key)
                _log.warning("run config: %s=%r has no effect here; the server's value is %r",
                             key, value, request.run_config.get(key))

    def _log_failure(self, node: int, request: Request, error: BaseException) -> None:
        """One traceback for each type of message and exception."""
        kind = f"{request.message_type} {type(error)}"
        if kind not in self._logged:
            self._logged.add(kind)
            _log.error("the ClientApp of node %d failed in %s", node, request.message_type,
                       exc_info=error)
