"""Values, and the calls into the C++ recorder that make them."""
from __future__ import annotations

import datetime
import inspect
import math
import numbers
import os
from typing import Any, Iterable, NoReturn

import numpy as np

from starling import _native
from starling.client import Array
from starling.programs._errors import ProgramRejected

ROWS = -1
SITES = -2

_PACKAGE = os.path.dirname(__file__)
_ELEMENTS = ("float32", "float64", "int64", "bool", "uint8")


class Recording:
    """The native graph of one build."""

    def __init__(self, handle: object) -> None:
        self._handle = handle

    def _names(self, function: str, *arguments: Any) -> list[str]:
        """Calls a function of the recorder, at the first line outside this package."""
        frame = inspect.currentframe()
        while frame and os.path.dirname(frame.f_code.co_filename) == _PACKAGE:
            frame = frame.f_back
        file, line = (frame.f_code.co_filename, frame.f_lineno or 0) if frame else ("", 0)
        return _native.program_record(self._handle, function, file, line, arguments)

    def _values(self, names: Iterable[str]) -> list[Value]:
        return [Value(self, name) for name in names]

    def _all(self, function: str, *arguments: Any) -> list[Value]:
        return self._values(self._names(function, *arguments))

    def _one(self, function: str, *arguments: Any) -> Value:
        return self._all(function, *arguments)[0]


class Value:
    """The result of a recorded call. It has a type, but no numbers until the program runs.

    The operators `+ - * / ** @`, `< <= > >= == !=` and `& | ~` record nodes. A number takes the
    element type of the other operand. Shapes broadcast as in NumPy, except that two values with
    the row axis are aligned on it.
    """

    __array_ufunc__ = None  # NumPy's scalars leave the operation to this class

    def __init__(self, graph: Recording, name: str) -> None:
        """Only the recorder constructs values."""
        self._graph = graph
        self._value_name = name

    @property
    def type(self) -> str:
        """Such as "float64[rows,3]". Raises ProgramRejected if it depends on a type error."""
        return self._graph._names("type", self)[0]

    @property
    def shape(self) -> tuple[int, ...]:
        """The sizes, with `ROWS` or `SITES` for a symbolic axis."""
        return _parse_type(self.type)[1]

    def __repr__(self) -> str:
        try:
            return f"<Value {self._value_name}: {self.type}>"
        except ProgramRejected:
            return f"<Value {self._value_name}>"

    def __bool__(self) -> NoReturn:
        raise TypeError("a Value has no truth value while it is recorded; use &, | and ~, "
                        "where(), until() or Graph.branch()")

    def __add__(self, other: Value | float) -> Value:
        return binary("add", self, other)

    def __radd__(self, other: float) -> Value:
        return binary("add", other, self)

    def __sub__(self, other: Value | float) -> Value:
        return binary("subtract", self, other)

    def __rsub__(self, other: float) -> Value:
        return binary("subtract", other, self)

    def __mul__(self, other: Value | float) -> Value:
        return binary("multiply", self, other)

    def __rmul__(self, other: float) -> Value:
        return binary("multiply", other, self)

    def __truediv__(self, other: Value | float) -> Value:
        return _divide(self, other)

    def __rtruediv__(self, other: float) -> Value:
        return _divide(other, self)

    def __pow__(self, other: Value | float) -> Value:
        return binary("pow", self, other)

    def __rpow__(self, other: float) -> Value:
        return binary("pow", other, self)

    def __matmul__(self, other: Value) -> Value:
        return record("matmul", self, other)

    def __lt__(self, other: Value | float) -> Value:
        return binary("less", self, other)

    def __le__(self, other: Value | float) -> Value:
        return binary("less_equal", self, other)

    def __gt__(self, other: Value | float) -> Value:
        return binary("greater", self, other)

    def __ge__(self, other: Value | float) -> Value:
        return binary("greater_equal", self, other)

    def __eq__(self, other: Value | float) -> Value:  # type: ignore[override]
        return binary("equal", self, other)

    def __ne__(self, other: Value | float) -> Value:  # type: ignore[override]
        return ~binary("equal", self, other)

    def __and__(self, other: Value) -> Value:
        return binary("and", self, other)

    def __or__(self, other: Value) -> Value:
        return binary("or", self, other)

    def __invert__(self) -> Value:
        return record("not", self)

    def __neg__(self) -> Value:
        return record("negate", self)

    def __abs__(self) -> Value:
        return record("abs", self)


def record_all(function: str, *arguments: Any) -> list[Value]:
    """Records in the graph of the first value among the arguments and their items."""
    for argument in arguments:
        for one in argument if isinstance(argument, (list, tuple)) else [argument]:
            if isinstance(one, Value):
                return one._graph._all(function, *arguments)
    raise TypeError(f"{function}: expected a Value, found {type(arguments[0]).__name__}")


def record(function: str, *arguments: Any) -> Value:
    return record_all(function, *arguments)[0]


def pair(results: list[Value]) -> tuple[Value, Value]:
    return results[0], results[1]


def operand(value: object) -> Value | float:
    if isinstance(value, Value):
        return value
    if isinstance(value, (numbers.Real, np.bool_)):
        return float(value)
    raise TypeError(f"expected a Value or a number, found {type(value).__name__}; "
                    "Graph.constant() records an array")


def binary(function: str, a: object, b: object) -> Value:
    return record(function, operand(a), operand(b))


def _divide(a: object, b: object) -> Value:
    """ONNX divides integers towards zero, which `/` never does in Python."""
    quotient = binary("divide", a, b)
    try:
        is_integer = quotient.type.startswith("int64")
    except ProgramRejected:  # the compiler reports it
        return quotient
    if is_integer:
        raise TypeError("/ needs float32 or float64; convert int64 with cast()")
    return quotient


def element_name(dtype: Any) -> str:
    name: str = np.dtype(dtype).name
    if name not in _ELEMENTS:
        raise ValueError(f"dtype: expected one of {', '.join(_ELEMENTS)}, found {name}")
    return name


def milliseconds(time: float | datetime.timedelta) -> int:
    seconds = time.total_seconds() if isinstance(time, datetime.timedelta) else time
    if not (math.isfinite(seconds) and (seconds == 0 or 0.001 <= seconds <= 1e9)):
        raise ValueError(f"expected 0, or 0.001 to 1e9 seconds, found {seconds}")
    return round(seconds * 1000)


def _parse_type(text: str) -> tuple[str, tuple[int, ...]]:
    element, _, sizes = text.rstrip("]").partition("[")
    symbols = {"rows": ROWS, "sites": SITES}
    return element, tuple(symbols.get(one) or int(one) for one in sizes.split(",") if one)


def _stored_as(element: str) -> str:
    return element if element.startswith("float") else "int64"


def pack(values: Any, dtype: Any) -> tuple[str, bytes]:
    element, given = element_name(dtype), np.asarray(values)
    if given.dtype.kind not in "biuf":
        raise TypeError(f"expected an array of numbers, found one of {given.dtype}")
    array = given.astype(element)
    if not element.startswith("float") and not np.array_equal(array, given):
        raise ValueError(f"the numbers do not fit {element}")
    shape = ",".join(map(str, array.shape))
    return f"{element}[{shape}]", array.astype(_stored_as(element)).tobytes()


def unpack(packed: tuple[str, bytes]) -> Array:
    element, shape = _parse_type(packed[0])
    return np.frombuffer(packed[1], _stored_as(element)).astype(element).reshape(shape)
