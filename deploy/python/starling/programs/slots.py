"""The calls of a federated program to components, by role. `Graph.data` is the data role.

`Module.compile` binds each slot to a component. Calls to one slot run in the order in which they
are recorded, and those without a result return a trigger. A type is a text such as "float32[3]".
"""
from __future__ import annotations

from typing import Any, Mapping, Sequence

from starling.programs._recorder import Graph
from starling.programs._values import Value, pair


class Slot:
    """A slot of a component, at one place."""

    _role = ""

    def __init__(self, g: Graph, slot: str, place: str = "centre") -> None:
        if not self._role:
            raise TypeError("Slot has no role; construct one of its subclasses")
        self._graph = g
        self.slot = slot
        self.place = place

    def configure(self, name: str, value: str | float) -> None:
        """Stores a setting of the component in the program. A site may override it."""
        self._graph.configure(self.slot, name, value)

    def call(self, operation: str, inputs: Sequence[Value], results: Sequence[str] = ("bool[0]",),
             attributes: Mapping[str, Any] | None = None) -> list[Value]:
        """Records any operation of the component, given the types of its results."""
        return self._graph._all("call", self, operation, inputs, results, attributes or {})

    def _record(self, method: str, *arguments: Any) -> list[Value]:
        return self._graph._all(f"{self._role}.{method}", self, *arguments)


class Backend(Slot):
    """Computes tensor operators."""

    _role = "backend"

    def compute(self, domain: str, operation: str, inputs: Sequence[Value], results: Sequence[str],
                attributes: Mapping[str, Any] | None = None) -> list[Value]:
        """Any pure operator with a signature. The standard's domain is empty."""
        return self._record("compute", domain, operation, inputs, results, attributes or {})


class Model(Slot):
    """Inputs are float32[rows,features], targets float32[rows], parameters float32[dimension]."""

    _role = "model"

    def __init__(self, g: Graph, slot: str, dimension: int, place: str = "sites") -> None:
        super().__init__(g, slot, place)
        self.dimension = dimension

    def parameters(self) -> Value:
        """The current parameters."""
        return self._record("parameters")[0]

    def load(self, replacement: Value) -> Value:
        """Replaces the parameters."""
        return self._record("load", replacement)[0]

    def apply_change(self, change: Value) -> Value:
        """Adds to the parameters."""
        return self._record("apply_change", change)[0]

    def forward(self, inputs: Value, outputs: int) -> Value:
        """float32[rows,outputs]. A classifier gives probabilities."""
        return self._record("forward", inputs, outputs)[0]

    def backward(self, inputs: Value, targets: Value) -> tuple[Value, Value]:
        """The gradient of the mean loss, and that loss."""
        return pair(self._record("backward", inputs, targets))

    def loss(self, inputs: Value, targets: Value) -> tuple[Value, Value]:
        """The mean loss and the accuracy."""
        return pair(self._record("loss", inputs, targets))


class Index(Slot):
    """Searches vectors. Keys are int64[n], and vectors float32[n,dimension]."""

    _role = "index"

    def add(self, keys: Value, vectors: Value) -> Value:
        """Stores the vectors under the keys."""
        return self._record("add", keys, vectors)[0]

    def remove(self, keys: Value) -> Value:
        """Removes the vectors of these keys."""
        return self._record("remove", keys)[0]

    def train(self, vectors: Value) -> Value:
        """Prepares the index for vectors like these."""
        return self._record("train", vectors)[0]

    def search(self, query: Value, count: int) -> tuple[Value, Value]:
        """The keys and scores of the best matches, padded with the key -1."""
        return pair(self._record("search", query, count))


class Aggregator(Slot):
    """Combines values at one place. `Graph.combine` does so across the sites."""

    _role = "aggregator"

    def contribute(self, contribution: Value, samples: Value) -> Value:
        """Adds a value with its number of samples."""
        return self._record("contribute", contribution, samples)[0]

    def combine(self, type: str) -> Value:
        """The aggregate of the contributions."""
        return self._record("combine", type)[0]


class Codec(Slot):
    """Converts between float32 and bytes."""

    _role = "codec"

    def train(self, sample: Value) -> Value:
        """Prepares the codec for numbers like these."""
        return self._record("train", sample)[0]

    def encode(self, numbers: Value, bytes_max: int) -> Value:
        """uint8[bytes_max]. A longer encoding stops the run."""
        return self._record("encode", numbers, bytes_max)[0]

    def decode(self, encoded: Value, count: int) -> Value:
        """float32[count]."""
        return self._record("decode", encoded, count)[0]


class Peers(Slot):
    """Selects sites, as int64 positions on the sites axis, padded with -1."""

    _role = "peers"

    def all(self) -> Value:
        """All sites."""
        return self._record("all")[0]

    def view(self) -> Value:
        """bool[sites]: those that `sample` and `nearest` choose from."""
        return self._record("view")[0]

    def sample(self, count: int) -> Value:
        """Random sites."""
        return self._record("sample", count)[0]

    def nearest(self, key: Value, count: int) -> Value:
        """The sites that are nearest to a key."""
        return self._record("nearest", key, count)[0]


class Protocol(Slot):
    """Sends messages of its own. Its inputs must be public."""

    _role = "protocol"

    def publish(self, topic: str, published: Value) -> Value:
        """Of the component `topics`: sends the value to every other peer."""
        return self._record("publish", topic, published)[0]

    def next(self, topic: str, type: str) -> Value:
        """Of `topics`: waits for the next value that another peer has published."""
        return self._record("next", topic, type)[0]

    def announce(self) -> Value:
        """Of the component `membership`: starts this peer's heartbeats."""
        return self._record("announce")[0]

    def alive(self, trigger: Value) -> Value:
        """Of `membership`: bool[sites], once the trigger is there."""
        return self._record("alive", trigger)[0]
