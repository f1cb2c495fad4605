"""A swarm that trains in the background."""
from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import threading
import weakref
from typing import Any, Callable, Generator, Mapping, Sequence

import numpy as np

from starling import _native
from starling._members.background import Background
from starling._members.factory import Factory
from starling._members.keywords import whole_number
from starling._members.run import Run
from starling.client import Array, NumPyClient
from starling.result import Result

__all__ = ["RunningSwarm"]

_NODES_MAX = 2**32 - 1


class RunningSwarm:
    """The handle that `Swarm.start` returns. `await handle` gives what `wait` does.

    Leaving its `with` block, or dropping it, stops the swarm. Any thread may use it; so may an
    observer, except for `wait`. The block raises an error of the run that nobody has waited for.
    """

    def __init__(self, run: Run, client: Any) -> None:
        self._client, self._run_config = client, run.options.run_config
        self._run = Background(run, client)
        self._growing = threading.Lock()
        self._collected = False  # the outcome has been given to somebody
        weakref.finalize(self, self._run.close)

    def __enter__(self) -> RunningSwarm:
        return self

    def __exit__(self, kind: type[BaseException] | None, *exception: object) -> None:
        self.stop()
        error = self._run.result.exception()
        if error is not None and kind is None and not self._collected:
            raise error

    def __await__(self) -> Generator[Any, None, Result]:
        try:
            return (yield from asyncio.wrap_future(self._run.result).__await__())
        finally:
            self._collected = self.done()

    def wait(self, timeout: float | None = None) -> Result:
        """Waits for the end of the run, and raises what `Swarm.train` would.

        Args:
            timeout: The most seconds to wait.

        Returns:
            The result; after `stop`, that of the last evaluated round.

        Raises:
            TimeoutError: The time has passed, and the swarm goes on.
        """
        if not concurrent.futures.wait([self._run.result], timeout).done:
            raise TimeoutError(f"the swarm is still running after {timeout} s")
        self._collected = True
        return self._run.result.result()

    def done(self) -> bool:
        """Returns whether the run is over."""
        return self._run.result.done()

    def stop(self) -> None:
        """Asks the run to end, paused or not."""
        self._run.stop()

    def pause(self) -> None:
        """Lets the steps finish that have begun, and begins no other. Deadlines wait too.

        Raises:
            ValueError: Other hosts or firmware take part, which would not wait.
        """
        _native.handle_pause(self._run.handle())

    def resume(self) -> None:
        """Ends a pause."""
        _native.handle_resume(self._run.handle())

    def model(self) -> tuple[int, list[Array]]:
        """Returns the last evaluated round and its parameters; `(0, [])` before the first."""
        if not self._run.has_handle():
            return 0, []
        number, vector = _native.handle_model(self._run.handle())
        if not vector.size:
            return 0, []
        if self._run.members is None:
            return number, [np.array(vector)]
        return number, [one.array for one in self._run.members.final_model(vector).values()]

    def observe(self, observer: Callable[[Mapping[str, Any]], None]) -> None:
        """Adds an observer of the rounds from now on.

        Args:
            observer: As `on_round` of `Swarm.train`.
        """
        if not callable(observer):
            raise TypeError(f"observer: expected a function, found {observer!r:.60}")
        self._run.observers.append(observer)

    def remove_observer(self, observer: Callable[[Mapping[str, Any]], None]) -> None:
        """Removes an observer. A round that is being reported may still reach it.

        Args:
            observer: What `observe` was given.
        """
        self._run.observers.remove(observer)

    def add_nodes(self, nodes: int | Sequence[NumPyClient] = 1) -> tuple[range, int]:
        """Adds nodes, which start from the swarm's model.

        Args:
            nodes: Their clients, or how many. The function that `start` got then makes the clients.

        Returns:
            Their numbers, and the first round in which they work.

        Raises:
            ValueError: The swarm cannot grow so, and goes on as it was.
        """
        given = list(nodes) if isinstance(nodes, (list, tuple)) else None
        if hasattr(nodes, "fit"):
            raise TypeError("nodes: expected a number or a list of clients, found one client")
        count = whole_number("nodes", nodes if given is None else len(given), 1, _NODES_MAX)
        handle, members = self._run.handle(), self._run.members
        if given and members is None:
            raise ValueError("this swarm has no Python clients: pass a number of nodes")
        with self._growing, contextlib.ExitStack() as stack:
            first = _native.handle_nodes(handle)
            numbers = range(first, first + count)
            if members is not None:
                stack.enter_context(members.adding(self._clients_for(numbers, given)))
            return numbers, _native.handle_add_nodes(handle, count)

    def remove_node(self, node: int) -> int:
        """Removes a node.

        Args:
            node: Its number.

        Returns:
            The first round without it.

        Raises:
            ValueError: The swarm cannot do without it, for example for the bound of its rule.
        """
        return _native.handle_remove_node(self._run.handle(),
                                          whole_number("node", node, 0, _NODES_MAX))

    def _clients_for(self, numbers: range, given: list[NumPyClient] | None
                     ) -> dict[int, NumPyClient]:
        if given is None and not callable(self._client):
            raise ValueError("the swarm has no function that makes clients: pass a list of them")
        source = self._client if given is None else [None] * numbers.start + given
        make = Factory(source, {**self._run.info, "nodes": numbers.stop}, self._run_config)
        return {node: make(node) for node in numbers}
