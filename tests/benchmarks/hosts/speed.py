#!/usr/bin/env python3
"""How fast a swarm is that spans processes, beside the same in one process.

Usage: speed.py STARLING MNIST_DIRECTORY [RUNS]
Prints samples per second of five processes over mutual TLS, as a share of one process; the seconds
of a round in which a star of 20 processes is sent a model of 10 MB and sends one back; and of one
in which a coordinator publishes such a model to 20 processes of which one answers.
"""
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration"))
import hosts  # noqa: E402

MNIST = """\
swarm: {{name: speed, nodes: 10, seed: 7}}
topology: {{kind: gossip}}
rounds: {{max: 60, deadline: 30s}}
model: {{kind: mlp, layers: [784, 128, 10]}}
strategy: {{kind: sgd, learning_rate: 0.1, batch: 32, local_epochs: 1}}
data: {{kind: idx, path: {mnist}}}
evaluation: {{every: 0}}
hosts:
"""
LARGE = """\
swarm: {name: large, nodes: 20, seed: 7}
topology: {kind: star}
rounds: {max: 12, deadline: 60s}
model: {kind: mlp, layers: [784, 3150, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 1, local_steps: 1}
data: {kind: digits, samples: 400}
evaluation: {every: 0}
hosts:
"""


def fleet_of(starling, folder, count, nodes_each=2):
    addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(count)]
    return hosts.Fleet(starling, folder, addresses, nodes_each=nodes_each)


def run(fleet):
    fleet.start()
    ended = fleet.wait()
    if set(ended.values()) != {0}:
        sys.exit("".join(f"{name}: {fleet.log(name)[-500:]}\n" for name in ended))
    return [fleet.result(name) for name in fleet.names]


def five_beside_one(starling, mnist, folder):
    fleet = fleet_of(starling, folder, 5)
    authority = hosts.Authority(folder, "authority")
    for name in fleet.names:
        fleet.flags[name] = authority.vouch(name)
    fleet.write(MNIST.format(mnist=mnist))
    done = subprocess.run([starling, "run", "swarm.yaml", "--quiet", "--json", "-"], cwd=folder,
                          capture_output=True, text=True, check=True,
                          env=hosts.clean_environment())
    one = json.loads(done.stdout)["samples_per_second"]
    five = sum(result["samples_per_second"] for result in run(fleet))
    return five / one


def seconds_of_rounds(result):
    return statistics.median(r["seconds"] for r in result["per_round"][2:])


def down_and_up(starling, folder):
    fleet = fleet_of(starling, folder, 20, nodes_each=1)
    fleet.write(LARGE)
    return seconds_of_rounds(run(fleet)[0])


def published(starling, folder):
    """Of the slowest of 20: how long from one model to the next."""
    fleet = fleet_of(starling, folder, 21, nodes_each=1)
    first, second, *others = fleet.names
    fleet.nodes[first] = 0
    fleet.roles = {first: "coordinator", **{name: "observer" for name in others}}
    fleet.write(LARGE)
    results = run(fleet)
    return max(seconds_of_rounds(result) for result in results)


def measure(what, runs, once):
    values = []
    for _ in range(runs):
        with tempfile.TemporaryDirectory(prefix="starling-speed-") as folder:
            values.append(once(pathlib.Path(folder)))
    print(f"{what}: {statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f}, "
          f"{runs} runs)", flush=True)


def main():
    starling, mnist = (os.path.abspath(path) for path in sys.argv[1:3])
    runs = int(sys.argv[3]) if len(sys.argv) > 3 else 5
    measure("samples/s of five processes over mutual TLS, share of one process", runs,
            lambda folder: five_beside_one(starling, mnist, folder))
    measure("s a round, 10 MB to 20 processes and back", runs,
            lambda folder: down_and_up(starling, folder))
    measure("s a round, 10 MB published to 20 processes", runs,
            lambda folder: published(starling, folder))


if __name__ == "__main__":
    main()
