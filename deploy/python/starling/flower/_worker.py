"""The program of a worker process: it serves some nodes until its parent ends the run."""
from __future__ import annotations

import concurrent.futures
import json
import os
import pathlib
import queue
import shutil
import signal
import sys
import threading
import time
from typing import Any, Callable

from starling.flower._dependency import require_flwr
from starling.flower._project import Project, importable

_EXIT_SECONDS = 2.0  # for the app's exit handlers, and for the main thread to end by itself


class _MainThread:
    """Runs the calls of other threads. Only there can an app install signal handlers."""

    def __init__(self) -> None:
        self._calls: queue.SimpleQueue[Any] = queue.SimpleQueue()

    def call(self, function: Callable[..., Any], *arguments: Any) -> Any:
        reply: concurrent.futures.Future[Any] = concurrent.futures.Future()
        self._calls.put((reply, function, arguments))
        return reply.result()

    def work_during(self, wait: Callable[[], None]) -> None:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            waiting = pool.submit(wait)
            waiting.add_done_callback(lambda _: self._calls.put(None))
            for reply, function, arguments in iter(self._calls.get, None):
                try:
                    reply.set_result(function(*arguments))
                except BaseException as error:
                    reply.set_exception(error)
        waiting.result()


def _end_with_parent(pipe: int, key_folder: pathlib.Path, may_connect: threading.Event) -> None:
    while os.read(pipe, 1):
        may_connect.set()
    shutil.rmtree(key_folder, ignore_errors=True)  # a parent that was killed has left it
    if may_connect.is_set():
        time.sleep(_EXIT_SECONDS)
    os.killpg(0, signal.SIGKILL)  # with the app's own children, such as data loaders


def main() -> int:
    task = json.loads(sys.stdin.readline())
    may_connect, key_folder = threading.Event(), pathlib.Path(task["network"]["key"]).parent
    threading.Thread(target=_end_with_parent, args=[os.dup(0), key_folder, may_connect],
                     daemon=True).start()
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    require_flwr()
    from starling.flower._clients import Clients
    from starling.flower._transport import Transport

    project = Project(**{**task["project"], "folder": pathlib.Path(task["project"]["folder"])})
    with importable(project):
        try:
            clients = Clients(project, task["threads"], task["devices"])
        except ValueError as error:
            sys.exit(f"starling.flower: {error}")
        os.write(task["loaded"], b"1")
        os.close(task["loaded"])
        may_connect.wait()
        main_thread = _MainThread()
        if task["threads"] == 1:
            clients.run_app = main_thread.call
        transport = Transport(clients, threads=task["threads"], **task["network"])
        with transport.network as network:
            try:
                main_thread.work_during(network.serve)
            except RuntimeError:  # the server has failed, and reports that itself
                return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
