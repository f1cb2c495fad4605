"""Flower's records and messages as JSON and raw byte strings. Nothing is pickled.

A packet is a JSON header and the byte strings (blobs) that it refers to by index. Both are
immutable, so nodes of one process share the blobs of a model without copying them. On the wire:

    "SFL1", header size (u32), number of blobs (u32), their sizes (u64 each), header, blobs

All integers are little-endian. Every reader gives a value or raises ValueError.
"""
from __future__ import annotations

import contextlib
import json
import struct
from typing import Any, Iterator, NamedTuple

import numpy as np
from flwr.app import Array, ArrayRecord, ConfigRecord, MetricRecord, RecordDict

HEADER_BYTES_MAX = 256 << 20
BLOBS_MAX = 1 << 20
_MAGIC = b"SFL1"
_PREFIX = struct.Struct("<4sII")


class Packet(NamedTuple):
    header: bytes
    blobs: tuple[bytes, ...]


def pack(fields: dict[str, Any], records: RecordDict | None) -> Packet:
    """A snapshot: later changes to the records do not reach it."""
    blobs: list[bytes] = []

    def encode(value: Any) -> Any:
        if isinstance(value, bytes):
            blobs.append(value)
            return {"blob": len(blobs) - 1}
        if isinstance(value, np.generic):  # appended to a list, which flwr does not check
            return value.item()
        raise TypeError(f"a record cannot hold a {type(value).__name__}")

    listed = None if records is None else [_describe(*item) for item in records.items()]
    return Packet(json.dumps([fields, listed], default=encode).encode(), tuple(blobs))


def _describe(name: str, record: Any) -> list[Any]:
    if isinstance(record, ArrayRecord):
        return [name, "arrays", {key: [array.dtype, array.shape, array.stype, array.data]
                                 for key, array in record.items()}]
    return [name, "metrics" if isinstance(record, MetricRecord) else "config",
            dict(record.items())]


@contextlib.contextmanager
def rejecting_malformed() -> Iterator[None]:
    """Turns what malformed data makes a reader raise into ValueError."""
    try:
        yield
    except (ValueError, TypeError, LookupError, AttributeError, ArithmeticError, RecursionError,
            struct.error) as error:
        raise ValueError(f"malformed Flower message: {error!s:.200}") from None


def unpack(packet: Packet) -> tuple[dict[str, Any], RecordDict | None]:
    """The fields, and new records that belong to the caller."""
    with rejecting_malformed():
        fields, listed = json.loads(packet.header)
        if not isinstance(fields, dict):
            raise TypeError("no fields")
        if listed is None:
            return fields, None
        records = RecordDict()
        for name, kind, items in listed:
            records[name] = _build(kind, items, packet.blobs)
        return fields, records


def _build(kind: str, items: Any, blobs: tuple[bytes, ...]) -> Any:
    """The constructors of flwr check the type of every value."""
    if kind == "arrays":
        arrays = ArrayRecord()
        for key, (dtype, shape, stype, data) in items.items():
            arrays[key] = Array(dtype, tuple(shape), stype, blobs[data["blob"]])
        return arrays
    record = {"metrics": MetricRecord, "config": ConfigRecord}[kind]
    return record({key: _value(value, blobs) for key, value in items.items()})


def _value(value: Any, blobs: tuple[bytes, ...]) -> Any:
    if isinstance(value, dict):
        return blobs[value["blob"]]
    if not isinstance(value, list):
        return value
    types = set(map(type, value))
    if types == {int, float}:  # grown by append; a record accepts lists of one type only
        return [float(item) for item in value]
    return [blobs[item["blob"]] for item in value] if types == {dict} else value


def to_bytes(packet: Packet) -> bytes:
    _check_limits(len(packet.header), len(packet.blobs))
    sizes = struct.pack(f"<{len(packet.blobs)}Q", *map(len, packet.blobs))
    prefix = _PREFIX.pack(_MAGIC, len(packet.header), len(packet.blobs))
    return b"".join([prefix, sizes, packet.header, *packet.blobs])


def from_bytes(data: bytes) -> Packet:
    with rejecting_malformed():
        magic, header_size, count = _PREFIX.unpack_from(data)
        if magic != _MAGIC:
            raise ValueError("unknown format")
        _check_limits(header_size, count)
        sizes = [header_size, *struct.unpack_from(f"<{count}Q", data, _PREFIX.size)]
        position = _PREFIX.size + 8 * count
        if position + sum(sizes) != len(data):
            raise ValueError("its parts do not add up to its size")
    parts = []
    for size in sizes:
        parts.append(data[position:position + size])
        position += size
    return Packet(parts[0], tuple(parts[1:]))


def _check_limits(header_size: int, blobs: int) -> None:
    if header_size > HEADER_BYTES_MAX or blobs > BLOBS_MAX:
        raise ValueError(f"a message holds at most {BLOBS_MAX} arrays and {HEADER_BYTES_MAX} "
                         "bytes of other values")
