"""Starts worker processes on this machine as the hosts of a Network, and ends them."""
from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import secrets
import signal
import subprocess
import sys
import tempfile
import threading
from typing import Any, Callable

from starling import calls
from starling._members.devices import for_worker
from starling._members.torch_threads import usable_cores
from starling.flower._project import Project

_THREAD_VARIABLES = ("OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS")
_HEAD_START_SECONDS = 0.05  # a worker that finds no server waits ten times as long to retry
_EXIT_SECONDS = 3.0  # for a worker to end by itself before it is killed


class Workers:
    """A context manager. Hosts talk over shared memory, which other users cannot open.

    A worker reads its task from standard input, and ends when that pipe closes, which it does
    however this process ends.
    """

    def __init__(self, project: Project, nodes: int, processes: int, threads: int,
                 devices: list[str]) -> None:
        self._devices = [for_worker(devices, index) for index in range(processes)]
        self._project, self._nodes, self._count, self._threads = project, nodes, processes, threads
        self._processes: list[subprocess.Popen[bytes]] = []
        self._loaded_pipes: list[int] = []
        self._cleanup = contextlib.ExitStack()
        self.server_options: dict[str, Any] = {}

    def __enter__(self) -> Workers:
        with contextlib.ExitStack() as stack:
            folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="starling-flower-"))
            self.server_options, *hosts = self._provision(pathlib.Path(folder))
            stack.callback(self._end)
            for options in hosts:
                self._start(options)
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *exception: object) -> None:
        self._cleanup.close()

    def connect_when_loaded(self) -> None:
        """Open the server's Network next. Raises RuntimeError if a worker cannot load the app."""
        for process, pipe in zip(self._processes, self._loaded_pipes):
            if not os.read(pipe, 1):
                raise RuntimeError(f"{_ending(process)} while it loaded the ClientApp")
        threading.Timer(_HEAD_START_SECONDS, self._let_connect).start()

    def on_exit(self, callback: Callable[[str], None]) -> None:
        """Calls `callback`, on another thread, for each worker that ends."""
        for process in self._processes:
            threading.Thread(target=lambda one: callback(_ending(one)), args=[process],
                             daemon=True).start()

    def _let_connect(self) -> None:
        for process in self._processes:
            assert process.stdin is not None
            with contextlib.suppress(OSError, ValueError):  # it has ended, or the run has
                process.stdin.write(b"1")

    def _provision(self, folder: pathlib.Path) -> list[dict[str, Any]]:
        """Writes the swarm file and the keys, and returns the Network options of each host."""
        prefix, hosts, options = secrets.token_hex(8), [], []
        share, rest = divmod(self._nodes, self._count)
        for index, nodes in enumerate([0, *(share + (i < rest) for i in range(self._count))]):
            name = f"worker{index}" if index else "server"
            key = str(folder / f"{name}.key")
            hosts.append({"name": name, "address": f"shm:///{prefix}-{index}", "nodes": nodes,
                          "peer": calls.make_key(key)})
            options.append({"file": str(folder / "hosts.yaml"), "host": name, "key": key})
        (folder / "hosts.yaml").write_text(json.dumps({"swarm": {"nodes": self._nodes},
                                                       "hosts": {"list": hosts}}))
        return options

    def _start(self, network_options: dict[str, Any]) -> None:
        share = str(max(1, usable_cores() // (self._count * self._threads)))
        limits = {} if set(_THREAD_VARIABLES) & set(os.environ) else dict.fromkeys(
            _THREAD_VARIABLES, share)
        devices, visible = self._devices[len(self._processes)]
        environment = {**os.environ, **limits, **visible, "PYTHONUNBUFFERED": "1",
                       "PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
        loaded, loaded_writer = os.pipe()
        self._loaded_pipes.append(loaded)
        try:
            # In a session of its own, so that Ctrl-C reaches only this process.
            process = subprocess.Popen([sys.executable, "-m", "starling.flower._worker"],
                                       stdin=subprocess.PIPE, pass_fds=[loaded_writer],
                                       env=environment, start_new_session=True, bufsize=0)
        finally:
            os.close(loaded_writer)
        self._processes.append(process)
        assert process.stdin is not None
        task = {"project": dataclasses.asdict(self._project), "threads": self._threads,
                "network": network_options, "loaded": loaded_writer, "devices": devices}
        with open(process.stdin.fileno(), "w", closefd=False) as stream:
            print(json.dumps(task, default=os.fspath), file=stream)

    def _end(self) -> None:
        try:
            for process in self._processes:
                assert process.stdin is not None
                process.stdin.close()
            for process in self._processes:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(_EXIT_SECONDS)
        finally:
            for process in self._processes:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()
            for pipe in self._loaded_pipes:
                os.close(pipe)


def _ending(process: subprocess.Popen[bytes]) -> str:
    status = process.wait()
    how = f"was killed by signal {-status}" if status < 0 else f"ended with status {status}"
    return f"the worker process {process.pid} {how}"
