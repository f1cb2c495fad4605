"""The safetensors format: the length of a JSON header, the header, then the tensors' bytes."""
from __future__ import annotations

import json
import math
from typing import Any, Iterator, Mapping

import numpy as np

from starling._members.tensors import BFLOAT16, Tensor, from_bfloat16_bits, to_bfloat16_bits

HEADER_BYTES_MAX = 100_000_000
DIMENSIONS_MAX = 32
CODES = {"float64": "F64", "float32": "F32", "float16": "F16", BFLOAT16: "BF16", "int64": "I64",
         "int32": "I32", "int16": "I16", "int8": "I8", "uint64": "U64", "uint32": "U32",
         "uint16": "U16", "uint8": "U8", "bool": "BOOL", "complex64": "C64"}
METADATA = "__metadata__"
_DTYPES = {code: dtype for dtype, code in CODES.items()}
_LENGTH_BYTES = 8


def raw_bytes(tensor: Tensor) -> memoryview:
    """Returns the bytes of a tensor as a file holds them."""
    array = to_bfloat16_bits(tensor.array) if tensor.dtype == BFLOAT16 else tensor.array
    stored = np.ascontiguousarray(array, dtype=array.dtype.newbyteorder("<"))
    return stored.reshape(-1).view(np.uint8).data


def pieces(tensors: Mapping[str, Tensor], metadata: Mapping[str, str]
           ) -> Iterator[bytes | memoryview]:
    """Yields a file piece by piece. Wide dtypes come first, so that every tensor is aligned."""
    names = sorted(tensors, key=lambda name: -_stored_dtype(tensors[name].dtype).itemsize)
    header: dict[str, Any] = {METADATA: dict(metadata)}
    end = 0
    for name in names:
        array, dtype = tensors[name]
        begin, end = end, end + array.size * _stored_dtype(dtype).itemsize
        header[name] = {"dtype": CODES[dtype], "shape": array.shape, "data_offsets": (begin, end)}
    text = json.dumps(header, separators=(",", ":")).encode()
    text += b" " * (-len(text) % 8)
    yield len(text).to_bytes(_LENGTH_BYTES, "little") + text
    for name in names:
        yield raw_bytes(tensors[name])


def encode(tensors: Mapping[str, Tensor], metadata: Mapping[str, str]) -> bytes:
    return b"".join(pieces(tensors, metadata))


def decode(data: bytes) -> tuple[dict[str, Tensor], dict[str, str]]:
    """Returns the tensors in the order of their offsets, read-only, and the metadata.

    Any bytes give a result or a ValueError, and no tensor is larger than twice the data.
    """
    header, body = _split(data)
    metadata = header.pop(METADATA, None) or {}
    if not isinstance(metadata, dict) or not all(isinstance(v, str) for v in metadata.values()):
        raise ValueError(f"{METADATA} must map strings to strings")
    found = []
    for name, entry in header.items():
        try:
            found.append((*_read_tensor(entry, body), name))
        except ValueError as error:
            raise ValueError(f"tensor {name[:200]!r}: {error}") from None
    found.sort(key=lambda one: one[:2])
    if [0, *(one[1] for one in found)] != [*(one[0] for one in found), len(body)]:
        raise ValueError("the tensors do not tile the file: a gap or an overlap")
    return {name: _widened(tensor) for _, _, tensor, name in found}, metadata


def parse_json(text: str | bytes, what: str) -> Any:
    """Like `json.loads`, but every fault, a repeated key included, is a ValueError."""
    try:
        return json.loads(text, object_pairs_hook=_without_repeats)
    except (ValueError, RecursionError) as error:
        raise ValueError(f"{what} is not valid JSON: {error}") from None


def _without_repeats(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    found = dict(pairs)
    if len(found) != len(pairs):
        raise ValueError("a key is repeated")
    return found


def _split(data: bytes) -> tuple[dict[str, Any], memoryview]:
    length = int.from_bytes(data[:_LENGTH_BYTES], "little")
    if len(data) < _LENGTH_BYTES or length > HEADER_BYTES_MAX:
        raise ValueError("it is not a safetensors file (accepted: a header of at most 100 MB)")
    end = _LENGTH_BYTES + length
    if end > len(data):
        raise ValueError("the file ends within the header")
    header = parse_json(data[_LENGTH_BYTES:end], "the header")
    if not isinstance(header, dict):
        raise ValueError("the header is not a JSON object")
    return header, memoryview(data)[end:]


def _stored_dtype(dtype: str) -> np.dtype[Any]:
    return np.dtype("uint16" if dtype == BFLOAT16 else dtype).newbyteorder("<")


def _are_sizes(value: Any, count_max: int) -> bool:
    return (isinstance(value, list) and len(value) <= count_max
            and all(type(one) is int and 0 <= one < 2 ** 63 for one in value))


def _read_tensor(entry: Any, body: memoryview) -> tuple[int, int, Tensor]:
    if not isinstance(entry, dict):
        raise ValueError("dtype, shape and data_offsets must be present")
    code, shape, offsets = (entry.get(key, {}) for key in ("dtype", "shape", "data_offsets"))
    if not isinstance(code, str) or code not in _DTYPES:
        raise ValueError(f"its dtype is not supported (accepted: {', '.join(_DTYPES)})")
    if not _are_sizes(shape, DIMENSIONS_MAX):
        raise ValueError(f"shape must be a list of at most {DIMENSIONS_MAX} sizes")
    if not _are_sizes(offsets, 2) or len(offsets) != 2:
        raise ValueError("data_offsets must be [begin, end]")
    begin, end = offsets
    if not begin <= end <= len(body):
        raise ValueError("data_offsets lie outside the file, which may be cut")
    stored = _stored_dtype(_DTYPES[code])
    if math.prod(shape) * stored.itemsize != end - begin:
        raise ValueError("shape and data_offsets disagree")
    return begin, end, Tensor(np.frombuffer(body[begin:end], stored).reshape(shape), _DTYPES[code])


def _widened(tensor: Tensor) -> Tensor:
    if tensor.dtype != BFLOAT16:
        return tensor
    return Tensor(from_bfloat16_bits(tensor.array), BFLOAT16)
