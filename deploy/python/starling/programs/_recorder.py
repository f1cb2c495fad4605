"""Modules, and the graph that their bodies record into."""
from __future__ import annotations

import functools
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Callable, Mapping, Sequence, overload

from starling import _native
from starling.programs._errors import ProgramRejected
from starling.programs._program import Program, setting_text
from starling.programs._values import Recording, Value, element_name, milliseconds, pack, pair

_ROLES = ("backend", "model", "index", "aggregator", "codec", "data", "peers", "protocol")


@dataclass(frozen=True, eq=False)
class Until:
    """What `until` returns."""

    done: Value
    carried: Value | Sequence[Value]


def until(done: Value, carried: Value | Sequence[Value]) -> Until:
    """Return this from a loop's step, to end the loop if the boolean at the centre is true."""
    if not isinstance(done, Value):
        raise TypeError(f"done: expected a Value, found {type(done).__name__}")
    return Until(done, carried)


def _listed(values: Value | Sequence[Value] | None) -> Sequence[Value]:
    return [] if values is None else [values] if isinstance(values, Value) else values


def _levels(levels: Sequence[str | int]) -> Any:
    """Other types than lists of texts are left for the recorder to reject."""
    return levels if isinstance(levels, (str, set, frozenset)) else [str(one) for one in levels]


class Table:
    """A data slot, from `Graph.data`.

    All its values have the same rows: those without a missing value in the columns that the
    program reads, apart from the columns that it reads with `keep_missing`.
    """

    def __init__(self, g: Graph, slot: str, place: str) -> None:
        self._graph = g
        self.slot = slot
        self.place = place

    def column(self, name: str, keep_missing: bool = False) -> Value:
        """float64[rows]. A missing value that is kept is NaN."""
        return self._graph._one("column", self, name, int(keep_missing))

    def category(self, name: str, levels: Sequence[str | int], keep_missing: bool = False) -> Value:
        """int64[rows]: each cell's position in `levels`, or -1 for a missing value that is kept."""
        return self._graph._one("category", self, name, _levels(levels), int(keep_missing))

    def design(self, columns: Sequence[str]) -> Value:
        """float64[rows,1+columns]: a column of ones, then these."""
        return self._graph._one("design", self, columns)

    def matrix(self, columns: Sequence[str]) -> Value:
        """float64[rows,columns]."""
        return self._graph._one("matrix", self, columns)

    def ones(self) -> Value:
        """float64[rows] of ones. Their total is the number of rows."""
        return self._graph._one("ones", self)

    def next_batch(self, features: Sequence[str], target: str, size: int,
                   levels: Sequence[str | int] = ()) -> tuple[Value, Value]:
        """The inputs and targets of the next shuffled rows, in float32."""
        return pair(self._graph._all("next_batch", self, (features, target, _levels(levels)), size))

    def reset_batches(self) -> Value:
        """Makes the next batch the first one again. Returns a trigger."""
        return self._graph._one("reset_batches", self)

    def loaded(self) -> Value:
        """A trigger that fires when the data source is ready."""
        return self._graph._one("loaded", self)


class Graph(Recording):
    """Records one node for each call. A module's body gets it, and must not keep it.

    A place is "centre", "sites" or the name of one site.
    """

    def __init__(self, handle: object) -> None:
        """Only `Module` constructs a graph."""
        super().__init__(handle)
        self._data_slots: set[str] = set()
        self._has_open_subgraph = False

    def constant(self, numbers: Any, dtype: Any = "float64") -> Value:
        """A number or an array, usable at any place."""
        return self._one("constant", pack(numbers, dtype))

    def full(self, shape: Sequence[int], number: float, dtype: Any = "float64") -> Value:
        """A constant with this number everywhere."""
        pack(number, dtype)  # checks that it fits
        return self._one("full", self, shape, number, element_name(dtype))

    def zeros(self, shape: Sequence[int], dtype: Any = "float64") -> Value:
        """A constant of zeros."""
        return self.full(shape, 0, dtype)

    def range(self, count: int) -> Value:
        """int64 from 0 to `count` - 1."""
        return self._one("range", self, count)

    def data(self, slot: str, place: str = "sites") -> Table:
        """The table of a data slot."""
        return Table(self, slot, place)

    def broadcast(self, x: Value) -> Value:
        """Sends from the centre to all sites."""
        return self._one("broadcast", self, x)

    def sum(self, name: str, x: Value) -> Value:
        """Adds the sites' values at the centre. Takes float64 or int64."""
        return self._one("sum", self, name, x)

    def combine(self, name: str, slot: str, x: Value, samples: Value) -> Value:
        """Combines the sites' values at the centre, by the aggregator in `slot`."""
        return self._one("combine", self, name, slot, x, samples)

    def send(self, name: str, x: Value, to: str) -> Value:
        """Sends between the centre and a named site, or between two named sites."""
        return self._one("send", self, name, x, to)

    def collect(self, name: str, x: Value) -> Value:
        """Sends from all sites to the centre. The result has a leading sites axis."""
        return self._one("collect", self, name, x)

    def scatter(self, name: str, x: Value) -> Value:
        """Sends each site its entry of the leading sites axis."""
        return self._one("scatter", self, name, x)

    def reveal(self, rows: Value) -> Value:
        """Lets values per row leave through the next send, if the site's policy allows that."""
        return self._one("reveal", self, rows)

    def output(self, name: str, x: Value) -> None:
        """Makes x a result of the program. It stays at its place. Not within a loop."""
        self._all("output", self, name, x)

    @overload
    def repeat(self, count: int, start: Value, step: Callable[[Value], Value | Until]) -> Value:
        """Records a loop of at most `count` iterations, and returns the last `step(value)`."""

    @overload
    def repeat(self, count: int, start: Sequence[Value],
               step: Callable[[list[Value], Value], Sequence[Value] | Until]) -> list[Value]:
        """With a list, the step is `step(values, index)`. The index is an int64 from 0."""

    def repeat(self, count: int, start: Any, step: Any) -> Any:
        """Records a loop of at most `count` iterations, and returns what the last one carries.

        Args:
            start: A value, or a list of values.
            step: Is called once, as `step(value)` or `step(values, index)`. It returns the next
                value or values, or `until(done, next)`. The index is an int64 from 0.
        """
        def iteration(names: list[str], index: str) -> tuple[Sequence[Value], Value | None]:
            carried = self._values(names)
            result = step(*carried) if single else step(carried, Value(self, index))
            if isinstance(result, Until):
                return _listed(result.carried), result.done
            return _listed(result), None

        single = isinstance(start, Value)
        results = self._subgraph("repeat", count, _listed(start), iteration)
        return results[0] if single else results

    def branch(self, condition: Value, then: Callable[[], Value | Sequence[Value]],
               otherwise: Callable[[], Value | Sequence[Value]]) -> list[Value]:
        """Computes one of two branches of pure operators, by a public boolean."""
        return self._subgraph("branch", condition, lambda: _listed(then()),
                              lambda: _listed(otherwise()))

    def call(self, module: Module, *arguments: Value) -> list[Value]:
        """Records another module as a function, and returns what its body returns."""
        def body(names: list[str]) -> Sequence[Value]:
            return _listed(module.body(self, *self._values(names)))

        setup = functools.partial(module.setup, self) if module.setup else None
        return self._subgraph("module", module.name, body, setup, arguments)

    def record(self, domain: str, operation: str, inputs: Sequence[Value],
               attributes: Mapping[str, Any] | None = None, results: int = 1) -> list[Value]:
        """Records any operator. An attribute is a number, a text, or a list of ints or texts."""
        return self._all("record", self, domain, operation, inputs, attributes or {}, results)

    def note(self, key: str, text: str) -> None:
        """Adds an entry to the file's metadata."""
        self._all("note", self, key, text)

    def configure(self, slot: str, name: str, value: str | float) -> None:
        """Stores a setting of a slot's component in the program. A site may override it."""
        self._all("configure", self, slot, name, setting_text(value))

    def _names(self, function: str, *arguments: Any) -> list[str]:
        names = super()._names(function, *arguments)
        if arguments and isinstance(arguments[0], Table):
            self._data_slots.add(arguments[0].slot)
        return names

    def _subgraph(self, function: str, *arguments: Any) -> list[Value]:
        try:
            return self._all(function, *arguments)
        except BaseException:
            self._has_open_subgraph = True  # later nodes would be recorded into it, and lost
            raise


class Module:
    """A name and a body that records a federated program.

    Args:
        name: Letters, digits, `_`, `-` and `.`.
        body: Is called as `body(graph)` by each build, and as `body(graph, *arguments)` by
            `Graph.call`, which returns its values.
        setup: Records calls that prepare slots. They run once, before other calls to those slots.
    """

    def __init__(self, name: str, body: Callable[..., Value | Sequence[Value] | None],
                 setup: Callable[[Graph], object] | None = None) -> None:
        self.name = name
        self.body = body
        self.setup = setup

    def build(self) -> bytes:
        """Returns the recorded ONNX file, which is not compiled. It is the same every time."""
        return self._record()[0]

    def compile(self, *, deadline: float | timedelta = 600,
                **bindings: Mapping[str, str]) -> Program:
        """Records the program, checks it and cuts it into parts.

        Args:
            deadline: The seconds that a part waits for a value from another place.
            **bindings: For a role, the component of each slot, as in `model={"net": "mlp"}`. The
                roles are backend, model, index, aggregator, codec, data, peers and protocol. A
                data slot is bound to "csv_table" by default.

        Raises:
            ProgramRejected: With the value or slot, and the source line.
        """
        for role, slots in bindings.items():
            if role not in _ROLES or not isinstance(slots, Mapping):
                raise TypeError(f"{role}: expected ROLE={{SLOT: COMPONENT}}, with one of the roles "
                                + ", ".join(_ROLES))
        recorded, data_slots = self._record()
        bindings["data"] = {**dict.fromkeys(sorted(data_slots), "csv_table"),
                            **bindings.get("data", {})}
        table = [(role, *one) for role in _ROLES for one in bindings.get(role, {}).items()]
        return Program(_native.program_compile(recorded, table, milliseconds(deadline)))

    def _record(self) -> tuple[bytes, set[str]]:
        g = Graph(None)

        def on_graph(function: Callable[[Graph], object]) -> Callable[[object], None]:
            def run(handle: object) -> None:
                g._handle = handle
                function(g)
                if g._has_open_subgraph:
                    raise ProgramRejected("recording cannot continue after an exception in a "
                                          "loop, branch or module")
            return run

        setup = on_graph(self.setup) if self.setup else None
        return _native.program_build(self.name, on_graph(self.body), setup), g._data_slots
