"""Agents that share what they learn: patterns, memories and a replicated graph."""
from __future__ import annotations

import json
import math
import operator
import threading
import weakref
from types import TracebackType
from typing import Any, Callable, Iterable, Literal, overload

from numpy.typing import ArrayLike

from starling import _native
from starling._agent_types import (AgentStats, Ban, Best, KnownAgent, Link, Memory, MergeCounts,
                                   Metadata, StoredMemory, Value, checked_value, metadata_pairs)
from starling.calls import _as_bytes
from starling.peers import Path, _path, _seconds, _text

__all__ = ["Agent", "AgentStats", "Ban", "Best", "GraphNode", "KnownAgent", "Link", "Memory",
           "MergeCounts", "StoredMemory", "Watch", "sea_decrypt", "sea_encrypt"]


def _require_agents() -> None:
    if not hasattr(_native, "agent_open"):
        raise RuntimeError("agents need a build with -DSTARLING_KNOWLEDGE=ON")


class Watch:
    """What `GraphNode.watch` returns."""

    def __init__(self, handle: object, number: int) -> None:
        self._handle, self._number = handle, number

    def cancel(self) -> None:
        """Waits for a running callback, after which there is no other."""
        _native.agent_unwatch(self._handle, self._number)


class GraphNode:
    """One node of the graph, from `Agent.graph`. For each field, the latest write wins."""

    name: str

    def __init__(self, agent: Agent, name: str) -> None:
        self._agent, self.name = agent, _text(name, "a node's name")

    def put(self, field: str, value: Value) -> None:
        """Writes None, a bool, a finite number, a str or a `Link`. Numbers are stored as floats."""
        _native.agent_put(self._agent._handle, self.name, _text(field, "field"),
                          checked_value(value))

    def link(self, field: str, node: GraphNode | str) -> None:
        """Makes a field refer to another node."""
        self.put(field, Link(node.name if isinstance(node, GraphNode) else _text(node, "node")))

    def erase(self, field: str) -> None:
        """Writes None."""
        self.put(field, None)

    @overload
    def get(self, field: str) -> Value: ...

    @overload
    def get(self) -> dict[str, Value]: ...

    def get(self, field: str | None = None) -> Value | dict[str, Value]:
        """Returns a field's value or None; without `field`, a dict of the fields that have one."""
        if field is not None:
            return _value(_native.agent_get(self._agent._handle, self.name, _text(field, "field")))
        fields = _native.agent_get(self._agent._handle, self.name, None)
        return {name: _value(value) for name, value in fields.items() if value is not None}

    def watch(self, callback: Callable[[dict[str, Value]], object]) -> Watch:
        """Reports the fields that change from now on, until `Watch.cancel` or `Agent.close`.

        Callbacks run one at a time on a thread of the agent. They may call the agent, but not close
        it. Of several quick changes to one field they may see only the last.
        """
        if not callable(callback):
            raise TypeError(f"callback must be callable, not {type(callback).__name__}")
        handle = self._agent._handle
        return Watch(handle, _native.agent_watch(handle, self.name, lambda fields: callback(
            {name: _value(value) for name, value in fields.items()})))


class Agent:
    """Learns patterns, remembers texts and writes a graph, alone or in a swarm.

    >>> with Agent() as me:
    ...     me.learn("slow_query", "add_index", 0.8)
    ...     me.best("slow_query").action
    'add_index'

    folder: keeps what the agent knows. A write is there when its call returns.
    ticket: a ticket, or a file (mode 0600) with one. It holds the key and the role.
    name: shown on the coordinator's page.
    byzantine: how many authors may lie about patterns. Default: coordinator's, folder's, or 0.
    discount: the weight of later rewards, from 0 to 0.999.
    model: an ONNX model that embeds texts. By default the hashing embedder.
    dimension: the length of the vectors; 0 for the embedder's own.
    tiers: keeps rarely recalled vectors in memory as short codes. Needs a folder.
    sync_interval: seconds between sends, from 0.01 to 3600; 0 sends each write at once.
    transport: "shm" is shared memory, for one user on one machine.
    authority: a PEM file for TLS; by default the system's authorities.
    max_agents: how many agents a coordinator serves at one time.
    step: the least weight of a new observation, up to 1. With 0, rewards are plain means.
    reembed: lets a folder change its embedder. The stored texts are embedded again.
    text_prefix: what the model needs before a stored text, such as "passage: " for E5.
    query_prefix: the same for a query.

    Any thread may call any method, and only `sync` waits for the network. Wrong arguments and calls
    after `close` raise ValueError or TypeError, a missing right PermissionError, an exceeded quota
    RuntimeError, and a failure of the folder OSError.
    """

    id: str  #: The SHA-256 of the agent's public key, in 64 hexadecimal digits.
    role: str  #: "coordinator", the ticket's role, or empty.

    def __init__(self, folder: Path | None = None, *, ticket: Path | None = None, name: str = "",
                 byzantine: int | None = None, discount: float = 0.95, model: Path | None = None,
                 dimension: int = 0, tiers: bool = False, sync_interval: float = 1,
                 transport: Literal["websocket", "shm"] = "websocket",
                 authority: Path | None = None, max_agents: int = 100, step: float = 0.1,
                 reembed: bool = False, text_prefix: str = "", query_prefix: str = "") -> None:
        if transport not in ("websocket", "shm"):
            raise ValueError(f"transport must be 'websocket' or 'shm', not {transport!r}")
        _require_agents()
        self._handle, self.id, self.role = _native.agent_open({
            "coordinates": False, **vars(self).pop("_start", {}),
            "folder": _path(folder, "folder"), "ticket": _path(ticket, "ticket"), "name": name,
            "byzantine": None if byzantine is None else _count(byzantine, "byzantine"),
            "discount": discount, "model": _path(model, "model"),
            "dimension": _count(dimension, "dimension"), "tiers": tiers,
            "sync_interval": _seconds(sync_interval, "sync_interval"), "transport": transport,
            "authority": _path(authority, "authority"), "step": step, "reembed": reembed,
            "text_prefix": text_prefix, "query_prefix": query_prefix,
            "max_agents": _count(max_agents, "max_agents")})
        weakref.finalize(self, _close_from_any_thread, self._handle)

    @classmethod
    def join(cls, url: str, **options: Any) -> Agent:
        """Returns at once, and keeps a connection to the coordinator that issued `ticket`.

        url: ws, wss, http or https://HOST:PORT.
        **options: as for `Agent`.
        """
        return cls._started({"url": _text(url, "url")}, options)

    @classmethod
    def coordinator(cls, **options: Any) -> Agent:
        """Returns an agent that can `listen`, `invite`, and `ban` for everyone. It runs no jobs."""
        return cls._started({"coordinates": True}, options)

    @classmethod
    def _started(cls, start: dict[str, object], options: dict[str, Any]) -> Agent:
        agent = cls.__new__(cls)
        vars(agent)["_start"] = start
        cls.__init__(agent, **options)
        return agent

    def __enter__(self) -> Agent:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.close()

    def learn(self, state: str, action: str, reward: float, next_state: str | None = None) -> None:
        """Records one observation. Without `next_state` the episode has ended."""
        _native.agent_learn(self._handle, _text(state, "state"), _text(action, "action"), reward,
                            "" if next_state is None else _text(next_state, "next_state"))

    def best(self, state: str, actions: Iterable[str] | None = None) -> Best | None:
        """Returns the best of `actions`, or of all known ones; None if none of them is known."""
        among = _texts(actions, "actions")
        found = _native.agent_best(self._handle, _text(state, "state"), among)
        return None if found is None or (actions is not None and not among) else Best(*found)

    def remember(self, text: str, vector: ArrayLike | None = None, *,
                 metadata: Metadata | None = None) -> str:
        """Stores a text with its embedding, or with `vector`. Returns the memory's id.

        metadata: bools, numbers and str by name. A memory that is stored again keeps its own.
        """
        return _native.agent_remember(self._handle, _text(text, "text"), vector,
                                      metadata_pairs(metadata), [])

    def update(self, id: str, text: str | None = None, vector: ArrayLike | None = None, *,
               metadata: Metadata | None = None) -> str:
        """Replaces the given parts of a memory. Returns its id, which a text or vector changes."""
        return _native.agent_remember(self._handle, None if text is None else _text(text, "text"),
                                      vector, metadata_pairs(metadata), [_text(id, "id")])

    def forget(self, ids: str | Iterable[str]) -> None:
        """Removes this agent's memories, or for a coordinator anyone's, from all agents that sync.

        Each call signs all the author's entries again, so pass many ids at once.
        """
        _native.agent_forget(self._handle, _texts([ids] if isinstance(ids, str) else [*ids], "ids"))

    def memories(self, *, ids: Iterable[str] | None = None, authors: Iterable[str] | None = None,
                 where: Metadata | None = None, contains: str = "", since: float = 0,
                 before: float = math.inf, offset: int = 0, count: int = 0) -> list[StoredMemory]:
        """Lists memories, newest first.

        where: values that the metadata must have.
        contains: a part of the text.
        since: the earliest time, in seconds since 1970.
        count: at most so many, after skipping `offset`; 0 for no limit.
        """
        wanted, writers = _texts(ids, "ids"), _texts(authors, "authors")
        if (ids is not None and not wanted) or (authors is not None and not writers):
            return []
        # Half a microsecond, so that a listed time selects its own memory despite the rounding.
        found = _native.agent_memories(
            self._handle, wanted, writers, metadata_pairs(where) or [], contains,
            1e3 * since - 5e-4, 1e3 * before - 5e-4, _count(offset, "offset"),
            _count(count, "count"))
        return [StoredMemory(*one[:3], one[3] / 1000, json.loads(one[4])) for one in found]

    def recall(self, query: str | ArrayLike, count: int = 5, *,
               authors: Iterable[str] | None = None, per_author_max: int = 0,
               exact: bool = False, where: Metadata | None = None) -> list[Memory]:
        """Returns the memories with the greatest cosine to a text or a vector, best first.

        authors: only the memories of the agents with these ids.
        per_author_max: at most so many of one author; 0 for no limit.
        exact: compares with every memory, however many there are.
        where: only memories whose metadata has these values.
        """
        ids = _texts(authors, "authors")
        if authors is not None and not ids:
            return []
        found = []
        for one in _native.agent_recall(self._handle, query, _count(count, "count"), ids,
                                        _count(per_author_max, "per_author_max"), exact,
                                        metadata_pairs(where) or []):
            memory = Memory(*one[:5])
            memory.id, memory.time, memory.metadata = one[5], one[6] / 1000, json.loads(one[7])
            found.append(memory)
        return found

    def graph(self, node: str) -> GraphNode:
        """Returns a node of the graph, which need not exist yet."""
        return GraphNode(self, node)

    def stats(self) -> AgentStats:
        """Counts agents, patterns, visits, memories and more."""
        return AgentStats(**self._report("stats"))

    def agents(self) -> list[KnownAgent]:
        """Returns the known agents, connected ones first."""
        return [KnownAgent(**one) for one in self._report("agents")]

    def export_state(self) -> bytes:
        """Returns all logs and shared bans, for `merge`. They contain no secret key."""
        return _native.agent_export(self._handle)

    def merge(self, state: bytes) -> MergeCounts:
        """Verifies and adds what `export_state` has returned."""
        return MergeCounts(*_native.agent_merge(self._handle, _as_bytes(state, "the state")))

    def ban(self, author: str, reason: str = "by hand") -> None:
        """Removes all that an author wrote. Only a coordinator's ban spreads."""
        _native.agent_ban(self._handle, _text(author, "author"), _text(reason, "reason"))

    def lift_ban(self, author: str) -> None:
        """Ends a ban. After a coordinator's, the author's folder returns with a new ticket."""
        _native.agent_lift_ban(self._handle, _text(author, "author"))

    def adopt_bans(self, coordinator: str) -> None:
        """Makes this coordinator keep the bans that agents bring from the lost one with this id."""
        _native.agent_adopt_bans(self._handle, _text(coordinator, "coordinator"))

    def bans(self) -> list[Ban]:
        """Returns the banned authors."""
        return [Ban(**one) for one in self._report("bans") if not one.pop("lifted")]

    def sync(self, timeout: float = 30) -> bool:
        """Waits until this agent and its coordinator hold the same logs; False after `timeout`.

        Raises PermissionError if the coordinator has rejected this agent for good.
        """
        return _native.agent_sync(self._handle, _seconds(timeout, "timeout"))

    def invite(self, role: str = "scout", *, valid_for: float = 86400) -> str:
        """Returns a ticket for a worker, specialist or scout. Treat it like a password."""
        return _native.agent_invite(self._handle, _text(role, "role"),
                                    _seconds(valid_for, "valid_for"), [])

    def renew(self, id: str, role: str | None = None, *, valid_for: float = 86400) -> str:
        """Returns a ticket without a key, with which an agent's folder keeps its id.

        The agent may come from another coordinator. By default it keeps its role, or is a scout.
        """
        return _native.agent_invite(self._handle, "" if role is None else _text(role, "role"),
                                    _seconds(valid_for, "valid_for"), [_text(id, "id")])

    def listen(self, address: str, *, certificate: Path | None = None,
               tls_key: Path | None = None) -> str:
        """Accepts agents at HOST:PORT, and returns the URL. With two PEM files it uses TLS."""
        return _native.agent_listen(self._handle, _text(address, "address"),
                                    _path(certificate, "certificate"), _path(tls_key, "tls_key"))

    def close(self) -> None:
        """Sends pending writes, and disconnects.

        Waits up to 5 s (1 s with a folder) for the coordinator to confirm them. Without a folder,
        unconfirmed writes cause a warning.
        """
        _native.agent_close(self._handle)

    def _report(self, part: str) -> Any:
        return json.loads(_native.agent_report(self._handle, part))


def sea_encrypt(text: str, secret: str) -> str:
    """Encrypts a graph value, so that GUN's `SEA.decrypt` reads it too."""
    _require_agents()
    return _native.agent_sea(True, "" if text == "" else _text(text, "text"),
                             _text(secret, "secret"))


def sea_decrypt(value: str, secret: str) -> str:
    """Reads what `sea_encrypt` or GUN's `SEA.encrypt` has returned. Raises ValueError."""
    _require_agents()
    return _native.agent_sea(False, _text(value, "value"), _text(secret, "secret"))


def _close_from_any_thread(handle: object) -> None:
    try:
        _native.agent_close(handle)
    except ValueError:  # the garbage collector runs inside one of this agent's callbacks
        threading.Thread(target=_native.agent_close, args=(handle,)).start()


def _value(native: Any) -> Value:
    return Link(*native) if isinstance(native, tuple) else native


def _count(value: int, what: str) -> int:
    if not 0 <= operator.index(value) < 1 << 63:
        raise ValueError(f"{what} must be from 0 to 2**63 - 1, not {value}")
    return value


def _texts(values: Iterable[str] | None, what: str) -> list[str]:
    if isinstance(values, str):
        raise TypeError(f"{what} must be a list of str, not one str")
    return [] if values is None else [_text(one, f"each of {what}") for one in values]
