"""Lets all ranks of a node hear what the host says to the first."""
from __future__ import annotations

import datetime
import os
import sys
from typing import Any, cast

from starling._script import link
from starling.client import Array


def _is_joined() -> bool:
    ranks = getattr(sys.modules.get("torch"), "distributed", None)
    return ranks is not None and bool(ranks.is_available() and ranks.is_initialized())


def are_ready() -> bool:
    return _is_joined() or int(os.environ.get("LOCAL_WORLD_SIZE", 1)) == 1


class Ranks:
    """Every rank must make the same calls in the same order."""

    def __init__(self) -> None:
        self._torch = cast(Any, sys.modules.get("torch"))
        self._all = cast(Any, getattr(self._torch, "distributed", None))
        is_joined = _is_joined()
        self.count: int = self._all.get_world_size() if is_joined else 1
        self.own: int = self._all.get_rank() if is_joined else 0
        if not are_ready():
            raise RuntimeError("with --ranks, call torch.distributed.init_process_group before "
                               "the first round, and wrap the model in DDP or FSDP2")
        # A group of its own, because waiting for other sites outlasts the usual time limit.
        self._group = None if self.count == 1 else self._all.new_group(
            backend="gloo", timeout=datetime.timedelta(days=365))

    def receive(self) -> tuple[dict[str, Any], Array]:
        if self.count == 1:
            return link.receive()
        own = link.receive() if self.own == 0 else None
        lines: list[Any] = [own and own[0]]
        self._all.broadcast_object_list(lines, 0, self._group)
        payload = own[1] if own else link.payload_for(lines[0])
        if payload.size:
            self._all.broadcast(self._torch.from_numpy(payload), 0, self._group)
        return lines[0], payload

    def gather(self, value: Any) -> list[Any]:
        """Returns each rank's value at the first rank, and only its own at any other."""
        values = [value] * (self.count if self.own == 0 else 1)
        if self.count > 1:
            self._all.gather_object(value, values if self.own == 0 else None, 0, self._group)
        return values
