"""Operators for time, events and order in a federated program.

Each fires once per iteration of its loops, at the place of its inputs. A time is a number of
seconds or a timedelta, of at most a day. A trigger is a value without numbers.
"""
from __future__ import annotations

from datetime import timedelta
from typing import Sequence

from starling.programs._recorder import Graph
from starling.programs._values import Value, milliseconds, pair, record, record_all


def start(g: Graph, place: str = "centre") -> Value:
    """A trigger that fires at once."""
    return g._one("start", g, place)


def stop(condition: Value) -> Value:
    """Ends the run with the outputs so far, if the boolean at the centre is true."""
    return record("stop", condition)


def event(g: Graph, name: str, type: str, place: str = "centre") -> Value:
    """Waits for a value from the `on_event` of `Program.run`, or from a swarm's input."""
    return g._one("event", g, name, type, place)


def every(g: Graph, period: float | timedelta, place: str = "centre") -> Value:
    """A trigger for a loop: iteration i fires no earlier than i periods after the first."""
    return g._one("every", g, milliseconds(period), place)


def after(x: Value, delay: float | timedelta) -> Value:
    """x, delayed."""
    return record("after", x, milliseconds(delay))


def deadline(x: Value, time: float | timedelta) -> Value:
    """x. The run fails if it is not there this long after its iteration has begun."""
    return record("deadline", x, milliseconds(time))


def limit(x: Value, count: int, period: float | timedelta) -> Value:
    """x, delayed so that at most `count` pass in any period."""
    return record("limit", x, count, milliseconds(period))


def clock(trigger: Value) -> Value:
    """The seconds since the start of the run, when the trigger is there."""
    return record("clock", trigger)


def random(g: Graph, shape: Sequence[int], normal: bool = False, place: str = "centre") -> Value:
    """Uniform in [0, 1) or standard normal. All peers know the seed, so these hide nothing."""
    return g._one("random", g, shape, int(normal), place)


def gate(x: Value, trigger: Value) -> Value:
    """x, once the trigger is there too."""
    return record("gate", x, trigger)


def first_of(candidates: Sequence[Value]) -> tuple[Value, Value]:
    """The first of these values to be there, and its position."""
    return pair(record_all("first_of", candidates))


def queue(x: Value, initial: Value, length: int) -> Value:
    """The x of `length` iterations ago; `initial` until there is one."""
    return record("queue", x, initial, length)


def hold(x: Value, take: Value) -> Value:
    """The x of the latest iteration in which `take` was true, or else of the first."""
    return record("hold", x, take)


def bundle(parts: Sequence[Value]) -> Value:
    """The numbers of values of fixed sizes and one element type, in one vector."""
    return record("bundle", parts)


def unbundle(bundled: Value, types: Sequence[str]) -> list[Value]:
    """The values of a bundle, given their types, such as "float64[2,3]"."""
    return record_all("unbundle", bundled, types)


def tag(x: Value) -> tuple[Value, Value]:
    """x, and an int64 that counts this node's iterations from 0."""
    return pair(record_all("tag", x))


def emit(name: str, x: Value) -> Value:
    """Passes x to the `on_emit` of `Program.run`. Returns a trigger."""
    return record("emit", name, x)


def count(name: str, trigger: Value) -> Value:
    """Adds 1 to a counter of the part. Returns how often this node has done so."""
    return record("count", name, trigger)


def peer_insert(key: Value, site: Value) -> Value:
    """Stores a site's position under an int64 key. Returns a trigger."""
    return record("peer_insert", key, site)


def peer_lookup(key: Value) -> Value:
    """The position that is stored under the key, or -1."""
    return record("peer_lookup", key)


def acquire(name: str, x: Value, permits: int = 1) -> Value:
    """x, once fewer than `permits` of this name are held at its peer. It takes one."""
    return record("acquire", name, x, permits)


def release(name: str, x: Value) -> Value:
    """x. It returns a permit; the run fails if none is held."""
    return record("release", name, x)


def when_alive(x: Value, site: Value) -> Value:
    """x, once the protocol `membership` holds the site at this position to be alive."""
    return record("when_alive", x, site)


def back_off(x: Value, site: Value, failed: Value, first: float | timedelta,
             longest: float | timedelta) -> Value:
    """x. If `failed`, it waits `first`, doubled for each failure of this site in a row."""
    return record("back_off", x, site, failed, milliseconds(first), milliseconds(longest))
