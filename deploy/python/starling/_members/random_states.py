"""Gives each client its own state of the global generators of Python, NumPy and PyTorch."""
from __future__ import annotations

import contextlib
import hashlib
import random
import secrets
import sys
import threading
from typing import Any, Callable, Iterator, Mapping, NamedTuple

import numpy as np


class _Generator(NamedTuple):
    get: Callable[[], Any]
    set: Callable[[Any], Any]
    seed: Callable[[int], Any]
    draw: Callable[[], bytes]


def _generators(with_torch: bool) -> dict[str, _Generator]:
    found = {
        "python": _Generator(random.getstate, random.setstate, random.seed,
                             lambda: random.randbytes(16)),
        "numpy": _Generator(np.random.get_state, np.random.set_state,
                            lambda seed: np.random.seed(divmod(seed, 2**32)),
                            lambda: np.random.bytes(16))}
    torch: Any = sys.modules.get("torch")
    if with_torch and hasattr(torch, "get_rng_state"):
        found["torch"] = _Generator(
            torch.get_rng_state, torch.set_rng_state, torch.default_generator.manual_seed,
            lambda: bytes(torch.randint(256, [16], device="cpu").tolist()))
    return found


def _are_equal(one: Any, other: Any) -> bool:
    if isinstance(one, tuple) and isinstance(one[0], str):  # NumPy's
        return all(map(np.array_equal, one, other))
    return bool(one == other if isinstance(one, tuple) else one.equal(other))


def generator_states() -> dict[str, Any]:
    return {name: one.get() for name, one in _generators(True).items()}


def restore_generators(states: Mapping[str, Any]) -> None:
    for name, one in _generators(True).items():
        if name in states:
            one.set(states[name])


@contextlib.contextmanager
def generators_kept() -> Iterator[None]:
    """Undoes the block's draws."""
    states = [(one, one.get()) for one in _generators(True).values()]
    try:
        yield
    finally:
        for generator, state in states:
            generator.set(state)


class RandomStates:
    """Calls that overlap share the state of the first; the caller's own is restored after the last.

    With `secret`, or once Opacus is loaded, clients may draw privacy noise. Their states then come
    from the operating system, because all hosts may use the same seed.
    """

    def __init__(self, with_torch: bool = True) -> None:
        self.secret = False
        self.are_saved = True
        self._with_torch = with_torch
        self._roots: dict[str, bytes] = {}
        self._states: dict[tuple[int, str], Any] = {}
        self._outer: dict[str, Any] = {}
        self._drawn: set[tuple[int, str]] = set()
        self._first: dict[tuple[int, str], Any] = {}  # as it was seeded, until it is drawn from
        self._lock = threading.Lock()
        self._active = self._holder = 0
        for generator in _generators(with_torch).values():
            generator.draw()  # so that a second run has other numbers

    def follow_caller(self) -> None:
        """Derives the clients' states from the present one, which stays as it is. Only once."""
        with self._lock:
            for name, generator in () if self._roots else _generators(self._with_torch).items():
                state = generator.get()
                self._roots[name] = generator.draw()
                generator.set(state)

    def saved(self, node: int) -> dict[str, Any]:
        """The states that the node has drawn from. Secret ones would repeat their noise."""
        with self._lock:
            hides = self.secret or "opacus" in sys.modules or not self.are_saved
            return {} if hides else {name: self._states[node, name] for name in sorted(self._roots)
                                     if (node, name) in self._drawn}

    def restore(self, node: int, states: Mapping[str, Any]) -> None:
        with self._lock:
            self._states.update({(node, name): state for name, state in states.items()})
            self._drawn.update((node, name) for name in states)

    @contextlib.contextmanager
    def of(self, node: int) -> Iterator[None]:
        with self._lock:
            if self._active == 0:
                self._enter(node)
            self._active += 1
        try:
            yield
        finally:
            with self._lock:
                self._active -= 1
                if self._active == 0:
                    self._leave()

    def _enter(self, node: int) -> None:
        self._holder = node
        for name, generator in _generators(self._with_torch).items():
            self._outer[name] = generator.get()
            if (node, name) in self._states:
                generator.set(self._states[node, name])
            elif self.secret or "opacus" in sys.modules or name not in self._roots:
                generator.seed(secrets.randbits(64))
            else:
                digest = hashlib.blake2b(b"%d" % node, key=self._roots[name], digest_size=8)
                generator.seed(int.from_bytes(digest.digest(), "little"))
                self._first[node, name] = generator.get()

    def _leave(self) -> None:
        for name, generator in _generators(self._with_torch).items():
            key = self._holder, name
            self._states[key] = generator.get()
            if key in self._first and not _are_equal(self._first[key], self._states[key]):
                self._drawn.add(key)
                del self._first[key]
            if name in self._outer:
                generator.set(self._outer[name])
            else:  # the client has imported it
                generator.seed(secrets.randbits(64))
