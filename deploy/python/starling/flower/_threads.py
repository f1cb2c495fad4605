"""Divides the cores among clients that run at the same time."""
from __future__ import annotations

import contextlib
import importlib
from typing import Any

from starling._members.torch_threads import usable_cores


def check_threads(threads: int) -> None:
    if isinstance(threads, bool) or not isinstance(threads, int) or threads < 1:
        raise ValueError(f"threads: expected 1 or more, found {threads!r}")


def limit_blas(clients_at_once: int) -> contextlib.AbstractContextManager[Any]:
    """Limits the BLAS of NumPy and SciPy if threadpoolctl, which scikit-learn needs, is there."""
    if clients_at_once > 1:
        with contextlib.suppress(ImportError):
            pools = importlib.import_module("threadpoolctl").ThreadpoolController().select(
                user_api="blas")
            share = max(1, usable_cores() // clients_at_once)
            limit: contextlib.AbstractContextManager[Any] = pools.limit(
                limits=min([share, *(pool["num_threads"] for pool in pools.info())]))
            return limit
    return contextlib.nullcontext()
