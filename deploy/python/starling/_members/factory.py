"""Makes clients: from `client(node)`, from Flower's `client_fn(context)`, or from a list."""
from __future__ import annotations

import functools
import importlib
import inspect
import sys
from typing import Any, Callable, Mapping, Sequence

from starling.client import NumPyClient


class NodeContext(int):
    """A node's number that also has the attributes of Flower's Context.

    A factory can use its argument either way, so nothing depends on guessing which it expects.
    """

    run_id = 0
    node_id: int
    node_config: dict[str, Any]
    run_config: dict[str, Any]

    @functools.cached_property
    def state(self) -> Any:
        """A RecordDict if Flower is in use, else a dict."""
        if "flwr" not in sys.modules:
            return {}
        return importlib.import_module("flwr.common").RecordDict()


class Factory:
    """Calls what the user passed as `client`, and checks the result."""

    def __init__(self, client: Any, info: Mapping[str, Any], run_config: Mapping[str, Any]) -> None:
        self._nodes = int(info["nodes"])
        if info.get("resumes") and isinstance(client, (list, tuple)):  # it may have grown
            self._nodes = max(self._nodes, len(client))
        self._run_config = run_config
        self._make = _as_callable(client, self._nodes, len(info["local_nodes"]))
        self._wants_int = _wants_int(self._make)

    def __call__(self, node: int) -> NumPyClient:
        made = self._make(node if self._wants_int else self._context(node))
        if _flower_class(made, "Client"):
            made = getattr(made, "numpy_client", made)  # from NumPyClient.to_client()
        _reject_flower_app(made)
        if isinstance(made, type) or not callable(getattr(made, "fit", None)):
            raise TypeError(f"client({node}) returned {made!r:.80}, not a client: expected an "
                            "object with the methods of starling.NumPyClient, such as "
                            "starling.pytorch.Member(module, optimizer, loader)")
        client: NumPyClient = made
        return client

    def _context(self, node: int) -> NodeContext:
        context = NodeContext(node)
        context.node_id = node
        context.node_config = {"partition-id": node, "num-partitions": self._nodes}
        context.run_config = dict(self._run_config)
        return context


def defines(client: NumPyClient, name: str) -> bool:
    """Whether the client has a method of its own for one of NumPyClient's."""
    method = getattr(client, name, None)
    return method is not None and getattr(method, "__func__", None) is not vars(NumPyClient)[name]


def _listed(clients: Sequence[Any], node: int) -> Any:
    if node >= len(clients):
        raise ValueError(f"the list has {len(clients)} clients, but the checkpoint has node {node}"
                         "\nhint: also list the clients of the nodes that were added")
    return clients[node]


def _as_callable(client: Any, nodes: int, local_nodes: int) -> Callable[[int], Any]:
    _reject_flower_app(client)
    if isinstance(client, Sequence) and not isinstance(client, (str, bytes)):
        if len(client) != nodes:
            raise ValueError(f"the list has {len(client)} clients, but the swarm has {nodes} nodes")
        return functools.partial(_listed, client)
    is_client = not isinstance(client, type) and hasattr(client, "fit")
    if is_client and not callable(client) and local_nodes <= 1:
        return lambda node: client
    if not callable(client):
        raise TypeError(f"client: expected a function that makes the client of a node, as in "
                        f"`lambda node: MyClient(node)`, or a list of {nodes} clients, "
                        f"found {type(client).__name__}")
    make: Callable[[int], Any] = client
    return make


def _wants_int(make: Callable[[int], Any]) -> bool:
    """A plain int where that is clearly meant, because serialisers reject subclasses of int."""
    try:
        first = next(iter(inspect.signature(make).parameters.values()), None)
    except (TypeError, ValueError):
        return True
    return first is not None and (first.annotation in (int, "int")
                                  or first.name in ("node", "node_id", "cid", "index", "i"))


def _flower_class(value: Any, name: str) -> bool:
    return any(base.__name__ == name and base.__module__.startswith("flwr.")
               for base in type(value).__mro__)


def _reject_flower_app(value: Any) -> None:
    if _flower_class(value, "ClientApp") or (
            _flower_class(value, "Client") and not hasattr(value, "numpy_client")):
        raise TypeError("a Flower ClientApp or Client is run by starling.flower, as in "
                        "starling.flower.train(APP_DIR, swarm); Swarm.train takes a "
                        "NumPyClient, or a client_fn that returns one")
