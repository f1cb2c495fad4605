"""Calls a function in child processes, which can be ended and have their own interpreter.

A process with threads cannot fork safely. So one template is forked before the run has any, and
it forks each worker. The template ends all workers when this process goes.
"""
from __future__ import annotations

import contextlib
import multiprocessing
import os
import pickle
import signal
import sys
import threading
import traceback
from multiprocessing import reduction
from multiprocessing.connection import Connection
from typing import Any, Callable, NoReturn

import numpy as np

_POLL_SECONDS = 0.05  # the runtime can interrupt a thread only between lines of Python


class Processes:
    """A callable that keeps one worker for each call in progress."""

    def __init__(self, function: Callable[[Any], Any]) -> None:
        self._idle: list[tuple[int, Connection]] = []
        self._lock = threading.Lock()
        self._template, theirs = multiprocessing.Pipe()
        self._template_pid = _fork(lambda: _be_template(theirs, function), self._template)
        theirs.close()

    def __call__(self, argument: Any) -> Any:
        pid, channel = self._take_worker()
        try:
            channel.send(argument)
            while not channel.poll(_POLL_SECONDS):
                pass
            error, found = channel.recv()
        except (EOFError, ConnectionError):
            code = self._end(pid, channel)
            how = f"status {code}" if code >= 0 else signal.strsignal(-code)
            raise ChildProcessError(f"the objective's process has ended: {how}") from None
        except BaseException:
            self._end(pid, channel)
            raise
        self._idle.append((pid, channel))
        if error is not None:
            raise error from RuntimeError(f"in the objective's process:\n{found}")
        return found

    def close(self) -> None:
        with self._lock:
            with contextlib.suppress(OSError):  # a fork of the user's may hold this end, too
                self._template.send(None)
            self._template.close()
        with contextlib.suppress(ChildProcessError):
            os.waitpid(self._template_pid, 0)
        for _, channel in self._idle:
            channel.close()

    def _take_worker(self) -> tuple[int, Connection]:
        with self._lock:
            if self._idle:
                return self._idle.pop()
            ours, theirs = multiprocessing.Pipe()
            with theirs:
                self._template.send(0)
                reduction.send_handle(self._template, theirs.fileno(), self._template_pid)
            return self._template.recv(), ours

    def _end(self, pid: int, channel: Connection) -> int:
        channel.close()
        with self._lock:
            self._template.send(pid)
            return int(self._template.recv())


def _fork(work: Callable[[], None], unused: Connection) -> int:
    _flush()
    pid = os.fork()
    if pid == 0:
        _run_child(work, unused)
    with contextlib.suppress(OSError):  # the child may have done it, or have ended
        os.setpgid(pid, pid)
    return pid


def _run_child(work: Callable[[], None], unused: Connection) -> NoReturn:
    try:
        os.setpgid(0, 0)
        signal.signal(signal.SIGTTOU, signal.SIG_IGN)
        unused.close()
        with contextlib.suppress(EOFError, ConnectionError):
            work()
    finally:
        os._exit(0)


def _flush() -> None:
    for stream in sys.stdout, sys.stderr:
        with contextlib.suppress(AttributeError, OSError, ValueError):
            stream.flush()


def _be_template(channel: Connection, function: Callable[[Any], Any]) -> None:
    """Gets 0 and a descriptor to start a worker, a worker's id to end it, or None."""
    workers: set[int] = set()

    def start() -> int:
        with Connection(reduction.recv_handle(channel)) as calls:
            pid = _fork(lambda: _be_worker(calls, function), channel)
        workers.add(pid)
        return pid

    def end(pid: int) -> int:
        workers.remove(pid)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(pid, signal.SIGKILL)
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])

    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    try:
        while (pid := channel.recv()) is not None:
            channel.send(end(pid) if pid else start())
    finally:
        for pid in list(workers):
            end(pid)


def _be_worker(channel: Connection, function: Callable[[Any], Any]) -> None:
    np.random.seed()  # or all workers would draw the same noise
    if torch := sys.modules.get("torch"):
        torch.seed()
        torch.set_num_threads(1)  # its thread pool has not survived the fork
    while True:
        argument = channel.recv()
        try:
            answer = None, function(argument)
        except (Exception, SystemExit) as error:
            answer = _portable(error), traceback.format_exc()
        _flush()
        channel.send(answer)


def _portable(error: BaseException) -> Any:
    with contextlib.suppress(Exception):
        if isinstance(error, Exception):
            return pickle.loads(pickle.dumps(error))
    return RuntimeError(f"{type(error).__name__}: {error}")
