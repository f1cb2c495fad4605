"""Swarm learning from Python: nodes train one model together, even if some are Byzantine.

>>> import starling
>>> swarm = starling.Swarm(nodes=10, aggregation={"rule": "median"})
>>> result = swarm.train(lambda node: MyClient(node), rounds=5)   # doctest: +SKIP

`starling.__version__` is the version of the package, such as "0.5.0".
"""
from starling import _native
from starling import privacy as privacy  # noqa: F401
from starling import split as split  # noqa: F401
from starling.agent import Agent, Link, sea_decrypt, sea_encrypt
from starling.aggregation import aggregate
from starling.client import Client, NumPyClient
from starling.data import Examples, load_data
from starling.jobs import JobClient, JobFailed
from starling.model import Model, load
from starling.peers import Peer, PeerEvent, PeerHost
from starling.policy import Policy
from starling.result import Result, RunFailed
from starling.running import RunningSwarm
from starling.script import attach, this_node
from starling.swarm import Swarm, join
from starling.verification import Verification, verify

__version__: str = _native.version

__all__ = ["Agent", "Client", "Examples", "JobClient", "JobFailed", "Link", "Model", "NumPyClient",
           "Peer", "PeerEvent", "PeerHost", "Policy", "Result", "RunFailed", "RunningSwarm",
           "Swarm", "Verification", "aggregate", "attach", "join", "load", "load_data",
           "sea_decrypt", "sea_encrypt", "this_node", "verify"]
