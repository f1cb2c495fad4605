"""The thread behind a `RunningSwarm`. It holds no reference to that handle."""
from __future__ import annotations

import atexit
import concurrent.futures
import dataclasses
import threading
from typing import Any, Callable, Mapping

from starling import _native
from starling._members.run import Run
from starling.result import Result, RunFailed


class Background:
    def __init__(self, run: Run, client: Any) -> None:
        self.observers: list[Callable[[Mapping[str, Any]], None]] = []
        if run.options.on_round:
            self.observers.append(run.options.on_round)
        self.info, self.members = run.begin(client)
        self.result: concurrent.futures.Future[Result] = concurrent.futures.Future()
        self.result.set_running_or_notify_cancel()
        self._handle: object = None
        self._started = threading.Event()
        self._stopping = False
        options = dataclasses.replace(run.options, on_round=self._notify,
                                      native={**run.options.native, "on_handle": self._attach})
        self._thread = threading.Thread(target=self._work, name="starling", daemon=True,
                                        args=(dataclasses.replace(run, options=options),))
        atexit.register(self.close)
        self._thread.start()

    def has_handle(self) -> bool:
        return self._handle is not None

    def handle(self) -> object:
        """Returns the runtime's handle, or raises what has kept the run from starting."""
        self._started.wait()
        if self._handle is None:
            self.result.result()
        return self._handle

    def stop(self) -> None:
        self._stopping = True
        if self._handle is not None:
            _native.handle_stop(self._handle)

    def close(self) -> None:
        """The garbage collector may call it on one of the swarm's threads, which must not wait."""
        self.stop()
        if threading.get_ident() == threading.main_thread().ident:
            self._thread.join()

    def _attach(self, handle: object) -> None:
        self._handle = handle
        if self._stopping:
            self.stop()
        self._started.set()

    def _notify(self, figures: Mapping[str, Any]) -> None:
        for observer in list(self.observers):
            observer(dict(figures))

    def _work(self, run: Run) -> None:
        try:
            self.result.set_result(run.complete(self.info, self.members))
        except RunFailed as failure:
            if self._stopping and failure.result.figures["stopped_by"] == "interrupted":
                self.result.set_result(failure.result)
            else:
                self.result.set_exception(failure)
        except BaseException as error:
            self.result.set_exception(error)
        finally:
            self._started.set()
            atexit.unregister(self.close)
