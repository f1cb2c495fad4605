"""Small clients and swarms for the tests of Python members."""
import concurrent.futures
import os
import pathlib
import sys

import hosts
import numpy as np
import starling

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "examples" / "python"))


def mesh(nodes=3, **sections):
    return starling.Swarm(nodes=nodes, topology={"kind": "mesh"}, **sections)


class Counter(starling.NumPyClient):
    """Adds 1 in each round."""

    def __init__(self, node):
        self.node = node

    def get_parameters(self, config):
        return [np.zeros(1)]

    def fit(self, parameters, config):
        return [parameters[0] + 1], 10, {}

    def evaluate(self, parameters, config):
        return 1.0, 10, {"accuracy": 0.5}


def client_with(**methods):
    """Returns a Counter class with other methods."""
    return type("Custom", (Counter,), methods)


def run_hosts(folder, train, nodes=(1, 1), topology="mesh", more="", roles=()):
    """Calls train(name, swarm, host keywords) for each host at once; returns the futures."""
    addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(len(nodes))]
    fleet = hosts.Fleet(os.environ["STARLING_PROGRAM"], folder, addresses)
    fleet.nodes, fleet.roles = dict(zip(fleet.names, nodes)), dict(zip(fleet.names, roles))
    fleet.write(f"swarm: {{name: two, nodes: {sum(nodes)}}}\ntopology: {{kind: {topology}}}\n"
                f"rounds: {{max: 2}}\nhosts:\n{more}")
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        return [pool.submit(train, name, starling.Swarm(folder / "swarm.yaml"),
                            {"host": name, "key": folder / f"{name}.key"}) for name in fleet.names]
