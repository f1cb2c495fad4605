#!/usr/bin/env python3
"""Projects the traffic and time of a round between many hosts. Simulated: no host is started.

The nodes' real cores run one round of a mesh in one process, on virtual time. No machine holds a
thousand large models, so the round runs with two small ones. Its bytes grow linearly with the
model; the line through the two runs is extended to the large model. The time on emulated links is
scaled by the same factor as the bytes. Computation takes no time, and links have no latency.
"""
import argparse
import dataclasses
import json
import subprocess
import sys

from fleets import MIB, hosts

SWARM = """\
swarm: {{name: projection, nodes: {nodes}, seed: 7}}
topology: {{kind: mesh}}
rounds: {{max: 1, deadline: 0s}}
model: {{kind: mlp, layers: [784, {hidden}, 10]}}
strategy: {{kind: sgd, learning_rate: 0.001, batch: 1, local_steps: 1}}
data: {{kind: digits, samples: {samples}, test_fraction: {test_fraction}}}
aggregation: {aggregation}
exchange: {{shards: "{shards}"}}
"""
TEST_EXAMPLES = 10


@dataclasses.dataclass(frozen=True)
class Exchange:
    shards: str
    hidden: int  # units of the smaller model; shards need enough to be of nearly equal size
    aggregation: str = "{rule: mean}"


EXCHANGES = {"full": Exchange("off", 1),
             "sharded": Exchange("on", 64),
             "sharded-f1": Exchange("on", 64, "{rule: trimmed_mean, byzantine: 1}")}


def model_bytes(hidden):
    return 4 * (795 * hidden + 10)


def simulate(starling, exchange, nodes, hidden, more=""):
    samples = nodes + 2 * TEST_EXAMPLES
    swarm = SWARM.format(nodes=nodes, hidden=hidden, samples=samples, shards=exchange.shards,
                         test_fraction=TEST_EXAMPLES / samples, aggregation=exchange.aggregation)
    done = subprocess.run([starling, "run", "-", "--virtual-time", "--quiet", "--json", "-"],
                          input=swarm + more, capture_output=True, text=True, check=False,
                          env=hosts.clean_environment())
    if done.returncode != 0:
        sys.exit(done.stderr)
    result = json.loads(done.stdout)
    if result["per_round"][0]["accepted"] != nodes * nodes:
        sys.exit(f"not every node aggregated every update: {result['per_round'][0]}")
    return result


def project(starling, exchange, nodes, size_bytes, uplink_bits):
    """Returns the bytes that a host sends in a round, and the round's seconds."""
    hidden = exchange.hidden
    # An emulated link leads to one peer, so each gets an equal part of the host's uplink.
    links = f"links: {{emulate: {{bandwidth: {round(uplink_bits / (nodes - 1))}bit/s}}}}\n"
    small = simulate(starling, exchange, nodes, hidden, links)
    larger = simulate(starling, exchange, nodes, 2 * hidden)
    slope = ((larger["bytes_sent"] - small["bytes_sent"]) /
             (model_bytes(2 * hidden) - model_bytes(hidden)))
    sent = small["bytes_sent"] + slope * (size_bytes - model_bytes(hidden))
    return sent / nodes, small["virtual_seconds"] * sent / small["bytes_sent"]


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("starling", help="the program")
    parser.add_argument("--hosts", type=int, nargs="+", default=[16, 100, 1000])
    parser.add_argument("--exchanges", nargs="+", choices=EXCHANGES, default=list(EXCHANGES))
    parser.add_argument("--mebibytes", type=float, default=475, help="size of the model")
    parser.add_argument("--gigabits", type=float, default=1, help="a host's uplink, per second")
    options = parser.parse_args()
    size = options.mebibytes * MIB
    print("simulated:  hosts  exchange    models sent    GB sent  s per round")
    for nodes in options.hosts:
        for name in options.exchanges:
            sent, seconds = project(options.starling, EXCHANGES[name], nodes, size,
                                    options.gigabits * 1e9)
            print(f"{nodes:17}  {name:10} {sent / size:12.2f} {sent / 1e9:10.2f} {seconds:12.1f}",
                  flush=True)


if __name__ == "__main__":
    main()
