"""Makes shuffling and dropout follow the swarm's seed, as far as a global generator allows."""
from __future__ import annotations

import contextlib
import hashlib
import itertools
import random
import threading
from typing import Any, Iterator, cast

import numpy as np
import torch

_SHUFFLING = threading.Lock()


@contextlib.contextmanager
def seeded(key: tuple[Any, ...] | None) -> Iterator[None]:
    """Seeds PyTorch's global CPU generator from `key`, and restores it afterwards."""
    if key is None:
        yield
        return
    before = torch.get_rng_state()
    digest = hashlib.blake2b(repr(key).encode(), digest_size=7).digest()
    torch.default_generator.manual_seed(int.from_bytes(digest, "little"))
    try:
        yield
    finally:
        torch.set_rng_state(before)


@contextlib.contextmanager
def secret(seed: int, device: torch.device) -> Iterator[None]:
    """For a private step. Known dropout masks would shift with each added row, and reveal it."""
    random.seed(seed)  # these two are the client's own
    np.random.seed(divmod(seed, 2**32))
    if device.type != "cpu":
        backend = getattr(torch, device.type)
        getattr(backend, "manual_seed_all", backend.manual_seed)(seed)
    with seeded((seed,)):
        yield


def one_pass(loader: Any, key: tuple[Any, ...] | None) -> Iterator[Any]:
    """Returns the batches of a loader, or of a function that makes one."""
    if callable(loader) and not hasattr(loader, "__iter__"):
        loader = loader()
    if key is None or not isinstance(loader, torch.utils.data.DataLoader):
        return cast(Iterator[Any], iter(loader))
    # A DataLoader has drawn its order by the time that it yields the first batch.
    with _SHUFFLING, seeded(key):
        batches = iter(loader)
        first = list(itertools.islice(batches, 1))
    return itertools.chain(first, batches)


def generators_of(loader: Any) -> list[torch.Generator]:
    """Returns the generators that a loader and its samplers were given."""
    samplers = [getattr(loader, "sampler", None),
                getattr(getattr(loader, "batch_sampler", None), "sampler", None)]
    found = [getattr(owner, "generator", None) for owner in (loader, *samplers)]
    return list({id(one): one for one in found if isinstance(one, torch.Generator)}.values())


@contextlib.contextmanager
def generators_kept(loader: Any) -> Iterator[None]:
    """Undoes a pass's draws, so that evaluating never changes what a later round does."""
    states = [(one, one.get_state()) for one in generators_of(loader)]
    try:
        yield
    finally:
        for generator, state in states:
            generator.set_state(state)
