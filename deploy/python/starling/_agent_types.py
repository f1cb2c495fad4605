"""What the calls of an agent take and return."""
from __future__ import annotations

import numbers
from typing import Mapping, NamedTuple, Union

import numpy as np

from starling.peers import _text

Metadata = Mapping[str, Union[bool, float, str]]


class Best(NamedTuple):
    """The action of greatest value in a state."""

    action: str
    value: float  #: The reward plus the discounted value of what follows.
    confidence: float  #: n / (n + 1), for the n observations that have not faded.
    authors: int
    visits: int


class _Match(NamedTuple):
    text: str
    cosine: float
    author: str  #: An agent's id.
    precision: int  #: Bits per number at which the vector was held.
    exact: bool  #: Whether `cosine` is that of the signed original.


class Memory(_Match):
    """What `Agent.recall` has found: the tuple (text, cosine, author, precision, exact), and more.

    `precision` is the bits per number at which the vector was held, and `exact` whether `cosine` is
    that of the original.
    """

    id: str
    time: float  #: When it was last stored, in seconds since 1970.
    metadata: Metadata

    def __repr__(self) -> str:
        values = {**self._asdict(), **vars(self)}
        return f"Memory({', '.join(f'{name}={value!r}' for name, value in values.items())})"


class StoredMemory(NamedTuple):
    """A memory as one author has stored it."""

    id: str
    text: str
    author: str
    time: float  #: When it was last stored, in seconds since 1970.
    metadata: Metadata


class MergeCounts(NamedTuple):
    """Entries, by what `Agent.merge` did with them."""

    added: int
    changed: int
    known: int
    rejected: int
    first_rejection: str  #: The reason, or empty.


class AgentStats(NamedTuple):
    """What an agent holds. The reference on agents describes each count."""

    agents: int
    connected: int
    authors: int
    banned: int
    patterns: int
    visits: int
    memories: int
    nodes: int
    fields: int
    waiting_fields: int
    batches: int
    log_bytes: int
    unsigned_entries: int
    rejected_records: int
    lag_seconds: float
    byzantine: int
    dimension: int
    embedder: str
    problem: str  #: Why the last connection failed or ended; empty while one is up.


class KnownAgent(NamedTuple):
    """An agent that is connected to this one, or whose log this one holds."""

    id: str
    name: str  #: Only a coordinator knows the others' names and loads.
    role: str
    connected: bool
    cpu_percent: int | None
    free_mb: int | None
    patterns: int
    memories: int
    fields: int


class Ban(NamedTuple):
    """A banned author."""

    id: str
    reason: str
    shared: bool  #: Whether it holds for the whole swarm.


class Link(NamedTuple):
    """A field's value that refers to another node."""

    node: str


Value = Union[None, bool, float, str, Link]


def checked_value(value: object) -> object:
    if isinstance(value, np.bool_):
        return bool(value)
    if not (value is None or isinstance(value, (numbers.Real, str, Link))):
        raise TypeError("a field holds None, a bool, a number, a str or a Link, "
                        f"not {type(value).__name__}")
    if isinstance(value, numbers.Integral) and abs(int(value)) > 1 << 53:
        raise ValueError(f"{value} is too large to be stored exactly; store it as a str")
    return value


def metadata_pairs(metadata: Metadata | None) -> list[tuple[str, object]] | None:
    if metadata is None:
        return None
    if not isinstance(metadata, Mapping) or not all(
            isinstance(value, (numbers.Real, str, np.bool_)) for value in metadata.values()):
        raise TypeError("metadata must be a dict whose values are bools, numbers or str")
    return [(_text(name, "a name in the metadata"), checked_value(value))
            for name, value in metadata.items()]
