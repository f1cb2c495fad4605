"""Divides the cores among members that compute with PyTorch at the same time."""
from __future__ import annotations

import sys
import threading
from typing import Any

from starling import _native


def usable_cores() -> int:
    """Returns the number of cores that this process may run on, within its CPU quota."""
    return _native.usable_cores()


class ThreadLimit:
    """A context manager around a run; on exit, PyTorch has the user's setting again.

    It never imports PyTorch, and it never raises the number of threads.
    """

    def __init__(self, members_at_once: int, cores: int | None = None) -> None:
        self._limit = max(1, (cores or usable_cores()) // max(1, members_at_once))
        self._lock = threading.Lock()
        self._users_setting: int | None = None

    def __enter__(self) -> ThreadLimit:
        self.apply()
        return self

    def __exit__(self, *exception: object) -> None:
        if self._users_setting is not None:
            _loaded_torch().set_num_threads(self._users_setting)
            self._users_setting = None

    def apply(self) -> None:
        """Limits the calling thread. OpenMP's setting is per thread, so each worker calls this."""
        torch = _loaded_torch()
        if torch is None or torch.get_num_threads() <= self._limit:
            return
        with self._lock:
            if self._users_setting is None:
                self._users_setting = torch.get_num_threads()
            torch.set_num_threads(self._limit)


def _loaded_torch() -> Any:
    """Returns None also while another thread is still importing it."""
    torch = sys.modules.get("torch")
    return torch if hasattr(torch, "get_num_threads") and hasattr(torch, "nn") else None
