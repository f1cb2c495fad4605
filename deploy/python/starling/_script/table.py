"""A node's table, which its host reads for it."""
from __future__ import annotations

import json
import os
import struct
from typing import Any, Mapping

import numpy as np

from starling import _native
from starling._script import link
from starling.client import Array


def _ask_host(address: str, table: int) -> bytes:
    with link.open_socket(address) as connection, connection.makefile("rb") as answer:
        connection.sendall(struct.pack("=I", table))
        return answer.read()


def _column(description: Mapping[str, Any], cells: Array) -> Array:
    if description["type"] == "number":
        return cells.copy()
    is_missing = np.isnan(cells)
    whole = np.where(is_missing, -1, cells).astype(np.int64)
    if description["type"] == "date":
        return np.where(is_missing, np.datetime64("NaT", "D"), whole.astype("datetime64[D]"))
    texts: Array = np.array([*description["levels"], None], dtype=object)[whole]
    return texts


def read_table(place: Mapping[str, Any], path: str | None) -> dict[str, Array]:
    """Without a host, `place` is empty, and this process reads `path`."""
    if "table" in place:
        encoded = _ask_host(place["table_socket"], place["table"])
    elif path is None:
        raise RuntimeError("table: this node has no data (accepted: --data, or the variable "
                           "STARLING_DATA for a script that runs alone)")
    elif place:
        raise RuntimeError("table: a stage of a split model has no table; read data_path")
    else:
        encoded = _native.read_table(os.fspath(path))
    start = encoded.find(b"\n") + 1
    if start == 0:
        raise RuntimeError("table: the host cannot read it, and says why")
    head = json.loads(encoded[:start])
    shape = len(head["names"]), head["rows"]
    cells = np.frombuffer(encoded, np.float64, offset=start).reshape(shape)
    return {name: _column(head["columns"][name], own) for name, own in zip(head["names"], cells)}
