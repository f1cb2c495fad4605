"""Between a member's arrays and the flat float32 vector that travels."""
from __future__ import annotations

import dataclasses
import functools
import hashlib
import json
from typing import Callable, Mapping

import numpy as np

from starling._members.tensors import Tensor
from starling.client import Array

# Larger integers travel as offsets from their start, because an average of them in float32 can be
# off by more than a half.
_DIRECT_INTEGER_MAX = 2 ** 16
# Larger floats stand for infinity, as in attention masks. A sum of them would overflow.
TRAVELLING_FLOAT_MAX = 1e30
# How far an average of equal float32 numbers may be from them: 16 units in the last place.
_AVERAGING_ERROR = 2.0 ** -19


@dataclasses.dataclass
class Memory:
    """What one member knows about its arrays beyond the vector, by name."""

    kept: dict[str, Array] = dataclasses.field(default_factory=dict)  # values that stay local
    changed: set[str] = dataclasses.field(default_factory=set)  # it has returned other values
    floats: set[str] = dataclasses.field(default_factory=set)  # integers that came back as floats


def stays_local(tensor: Tensor) -> Array:
    """Returns a mask of the entries of a float tensor that cannot be averaged."""
    wide = tensor.array.astype(np.promote_types(np.float32, _native_dtype(tensor)), copy=False)
    return np.asarray(~(np.abs(wide) <= TRAVELLING_FLOAT_MAX))


def _native_dtype(tensor: Tensor) -> np.dtype[np.generic]:
    return tensor.array.dtype if tensor.array.dtype.kind == "f" else np.dtype(np.float32)


class _FloatSlot:
    """Entries that are not finite at the start stay local, and travel as zeros."""

    def __init__(self, name: str, start: Tensor) -> None:
        self.name, self.start = name, start
        mask = stays_local(start)
        self.local = mask if mask.any() else None
        self._first = np.empty(start.array.shape, np.float32)
        self._copy(start.array, self._first)

    def encode(self, value: Tensor, out: Array, memory: Memory) -> None:
        self._copy(value.array, out)
        if self.local is not None:
            memory.kept[self.name] = self.start.with_values(value.array).array
        if self.name not in memory.changed and not np.array_equal(out, self._first):
            memory.changed.add(self.name)

    def decode(self, part: Array, memory: Memory) -> Tensor:
        untouched = self.name not in memory.changed and self._is_start(part)
        tensor = self.start.copy() if untouched else self.start.with_values(part)
        if self.local is not None:
            np.copyto(tensor.array, memory.kept.get(self.name, self.start.array), where=self.local)
        return tensor

    def _copy(self, values: Array, out: Array) -> None:
        with np.errstate(over="ignore"):
            out[...] = values
        if self.local is not None:
            out[self.local] = 0

    def _is_start(self, part: Array) -> bool:
        return bool(np.allclose(part, self._first, rtol=_AVERAGING_ERROR, atol=0))


class _IntegerSlot:
    """Averages are rounded. A scalar is a counter, such as BatchNorm's, and stays local."""

    def __init__(self, name: str, start: Tensor, reject: Callable[[str], None]) -> None:
        self.name, self.start, self._reject = name, start, reject
        large = np.abs(start.array.astype(np.float64)) > _DIRECT_INTEGER_MAX
        self.origin: Array = np.where(large, start.array, 0).astype(self._wide_dtype())

    def encode(self, value: Tensor, out: Array, memory: Memory) -> None:
        if value.is_float:
            memory.floats.add(self.name)
            out[...] = value.array.astype(np.float64) - self.origin
        elif out.ndim == 0:
            memory.kept[self.name] = self.start.with_values(value.array).array
        else:
            offsets = (value.array.astype(self.origin.dtype) - self.origin).view(np.int64)
            out[...] = offsets
            if not np.array_equal(out.astype(np.float64), offsets):
                self._reject(f"array {self.name!r} has integers that changed by more than 2**24; "
                             "they travel as float32, and would lose their last digits")

    def decode(self, part: Array, memory: Memory) -> Tensor:
        if self.name in memory.floats:
            return Tensor(np.array(part + self.origin, dtype=np.float32), "float32")
        if part.ndim == 0:
            return self.start.with_values(memory.kept.get(self.name, self.start.array))
        offsets = np.rint(np.nan_to_num(part)).clip(-2.0 ** 62, 2.0 ** 62).astype(np.int64)
        dtype = self.start.array.dtype
        low, high = (0, 1) if dtype.kind == "b" else (np.iinfo(dtype).min, np.iinfo(dtype).max)
        values = self.origin + offsets.view(self.origin.dtype)
        estimate = self.origin.astype(np.float64) + offsets  # 64-bit integers wrap around
        values[estimate < low] = low
        values[estimate > high] = high
        return self.start.with_values(values)

    def _wide_dtype(self) -> type[np.generic]:
        return np.uint64 if self.start.dtype == "uint64" else np.int64


class Layout:
    """Every array has a part of the vector, in order. Members share one layout."""

    def __init__(self, start: Mapping[str, Tensor], reject: Callable[[str], None]) -> None:
        self.names = list(start)
        self._slots = [_FloatSlot(name, one) if one.is_float else _IntegerSlot(name, one, reject)
                       for name, one in start.items()]
        self._ends = np.cumsum([0, *(one.array.size for one in start.values())]).tolist()
        self.shapes = [one.array.shape for one in start.values()]
        self.size = int(self._ends[-1])

    def first_vector(self) -> Array:
        """Returns the vector that a run begins with."""
        vector = np.zeros(self.size, np.float32)
        for slot, part in zip(self._slots, self._parts(vector)):
            if isinstance(slot, _IntegerSlot):
                part[...] = slot.start.array - slot.origin
            else:
                slot.encode(slot.start, part, Memory())
        return vector

    def encode(self, values: list[Tensor], received: Array, memory: Memory) -> Array:
        """Returns the vector for `values`. Counters keep the place that they have in `received`."""
        vector = np.array(received, dtype=np.float32)
        for slot, value, part in zip(self._slots, values, self._parts(vector)):
            slot.encode(value, part, memory)
        return vector

    def decode(self, vector: Array, memory: Memory) -> dict[str, Tensor]:
        """Returns new arrays, which the caller may change."""
        return {slot.name: slot.decode(part, memory)
                for slot, part in zip(self._slots, self._parts(vector))}

    def names_where(self, vector: Array, test: Callable[[Array], Array]) -> list[str]:
        """Returns the names of the arrays in whose part of `vector` any entry passes `test`."""
        return [name for name, part in zip(self.names, self._parts(vector)) if test(part).any()]

    def blocks(self) -> list[tuple[str, int, int]]:
        """Returns the name, the offset and the size in the vector of each array with entries."""
        parts = zip(self.names, self._ends, self._ends[1:])
        return [(name, begin, end - begin) for name, begin, end in parts if end > begin]

    def arrays_json(self) -> str:
        """Lists names and shapes for the runtime's model files; none if values stay local."""
        has_local = any(isinstance(slot, _FloatSlot) and slot.local is not None
                        for slot in self._slots)
        return json.dumps([] if has_local or self.origins() else list(zip(self.names, self.shapes)))

    def views(self, vector: Array) -> dict[str, Array]:
        """Returns each array's part of `vector`, in its shape."""
        return dict(zip(self.names, self._parts(vector)))

    def completed(self, shared: Array, is_personal: Callable[[str], bool]) -> Array:
        """Returns the first vector with `shared` in the places of all but the personal arrays."""
        vector, travels = self.first_vector(), np.ones(self.size, bool)
        for name, part in self.views(travels).items():
            part[...] = not is_personal(name)
        vector[travels] = shared
        return vector

    @functools.cached_property
    def digest(self) -> str:
        """Equal for layouts under which a vector has the same meaning, origins aside."""
        digest = hashlib.blake2b(json.dumps([self.names, self.shapes]).encode(), digest_size=16)
        for slot in self._slots:
            if isinstance(slot, _FloatSlot) and slot.local is not None:
                digest.update(ascii(slot.name).encode() + slot.local.tobytes())
        return digest.hexdigest()

    def origins(self) -> dict[str, Array]:
        """Returns what large integers are offsets from. A checkpoint needs it."""
        return {slot.name: slot.origin for slot in self._slots
                if isinstance(slot, _IntegerSlot) and slot.origin.any()}

    def restore_origins(self, origins: Mapping[str, Array]) -> None:
        for slot in self._slots:
            if isinstance(slot, _IntegerSlot):
                origin = origins.get(slot.name, np.zeros_like(slot.origin))
                slot.origin = origin.astype(slot.origin.dtype)

    def _parts(self, vector: Array) -> list[Array]:
        if vector.size != self.size:
            raise ValueError(f"the swarm's model has {vector.size} parameters, but the members' "
                             f"arrays have {self.size}")
        return [vector[begin:end].reshape(shape)
                for begin, end, shape in zip(self._ends, self._ends[1:], self.shapes)]
