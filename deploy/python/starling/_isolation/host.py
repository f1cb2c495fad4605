"""Outside the sandbox: holds the site's key and runs its host, and imports no submitted code.

The code chooses none of the run's settings, paths and addresses. It only answers for its nodes.
The site starts it without NumPy and the rest of the package, which would double the time to start.
"""
from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import sys
import threading
from typing import Any, Mapping

from starling import _events, _native, _site_run
from starling._isolation.channel import Channel, Reference

_OF_CODE = ("member", "lone_member", "start", "rows", "layout", "shares_model", "supports",
            "on_warning", "on_run_warning", "absent")
_ON_HANDLES = ("private_step_begin", "private_step_finish", "network_nodes", "network_send",
               "network_receive", "network_wait", "network_news", "network_stop", "network_close")
_MODEL_FILE = re.compile(r"[\w-]+\.safetensors|(adapter_)?config\.json")


class CodeError(Exception):
    """Refers to an exception in the sandbox."""


class Proxy(Reference):
    """A function or a member in the sandbox."""

    def __init__(self, number: int, channel: Channel) -> None:
        super().__init__(number)
        self._channel = channel

    def __call__(self, *arguments: Any) -> Any:
        return self._channel.call("__call__", self, *arguments)

    def __getattr__(self, name: str) -> Any:
        if name not in ("fit", "evaluate", "save_state", "load_state"):
            raise AttributeError(name)
        return lambda *arguments: self._channel.call(name, self, *arguments)


class Host(Channel):
    """Each step of a run is served once, and only those of the plan's kind."""

    def __init__(self, connection: socket.socket, task: Mapping[str, Any]) -> None:
        super().__init__(connection)
        self._task, self._file = task, str(_site_run.plan_file())
        self._steps = ["network_open"] if task["kind"] == "flower" else ["exchange_start", "run"]
        self.has_run = False

    def serve(self, name: str, arguments: list[Any]) -> Any:
        if name in _ON_HANDLES:
            return getattr(_native, name)(*arguments)
        if name == "event":
            return self._write_event(*arguments)
        if name in self._steps:
            self._steps.remove(name)
        elif name != "describe":
            raise ValueError(f"isolated code cannot call {name:.60} now")
        overrides, _, given, *rest = arguments
        self._check_overrides(overrides)
        result = getattr(_native, name)(overrides, self._file, self._options(given), *rest)
        self.has_run = self.has_run or name in ("run", "network_open")
        return result

    def proxy_of(self, number: int) -> Reference:
        return Proxy(number, self)

    def pack_error(self, error: BaseException) -> Any:
        if isinstance(error, CodeError):
            return error.args[0]
        return isinstance(error, ValueError), str(error), {
            "_cause": _events.cause_of(error), "_subject": _events.subject_of(error)}

    def unpack_error(self, error: Any) -> BaseException:
        return CodeError(error)

    def _check_overrides(self, text: str) -> None:
        """A Flower app says how many rounds it has, unless the plan does."""
        with open(self._file, encoding="utf-8") as file:
            has_rounds = "rounds.max" in json.load(file)
        if text != "[]" and (has_rounds or not re.fullmatch(r'\["rounds\.max=\d+"]', text)):
            raise ValueError("isolated code cannot change the plan")

    def _options(self, given: Mapping[str, Any]) -> dict[str, Any]:
        options = {name: given[name] for name in _OF_CODE if name in given}
        options.update(_site_run.training_options(self._task), virtual_time=False,
                       threads=1 if given.get("threads") == 1 else self._task["threads"])
        if "start_from" in options and not given.get("shares_model"):  # the code has loaded it
            options["loaded_model"] = options.pop("start_from")
        if make := given.get("report_files"):
            options["report_files"] = lambda figures: {
                name: one for name, one in make(figures).items() if _MODEL_FILE.fullmatch(name)}
        return options

    def _write_event(self, event: str, text: str, fields: Mapping[str, Any]) -> None:
        """Code can warn or fail, and cannot report rounds or a success."""
        if event == "ended":
            _events.write(self._task["events"], event, str(text), succeeded=False,
                          cause=str(fields["cause"])[:64], subject=str(fields["subject"])[:256])
        else:
            _events.write(self._task["events"], "warning", str(text), cause="code_warning")


def main() -> None:
    task = json.loads(sys.argv[1])
    near, far = socket.socketpair()
    command = [*json.loads(os.environ["_STARLING_SANDBOX"])["command"], sys.executable, "-u", "-m",
               "starling._isolation.guest", sys.argv[1]]
    with far:
        guest = subprocess.Popen(command, stdin=far.fileno())
    host = Host(near, task)

    def listen() -> None:
        try:
            host.listen()
        except (ValueError, MemoryError) as error:
            _events.write(task["events"], "ended", str(error), succeeded=False, cause="code_failed")
            guest.kill()

    threading.Thread(target=listen, daemon=True).start()
    os._exit(0 if guest.wait() == 0 and host.has_run else 1)  # the runtime may wait for the code
