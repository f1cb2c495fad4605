#!/usr/bin/env python3
"""MNIST accuracy with local noise, and the canary audit of the same training.

Prints Markdown tables over the seeds, and fails if a row misses its target. The noise is secret, as
in any private run, so the figures vary a little between calls. buckets.py measures shared noise.

Usage: accuracy.py STARLING MNIST_FOLDER [--seeds N] [--only WORD]
"""
import argparse
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
from typing import Any

# Name, nodes, epsilon, learning rate, target in per cent.
ROWS = [("one node, epsilon 1", 1, 1, 4, 92.4), ("one node, epsilon 3", 1, 3, 8, 94.5),
        ("ten nodes, epsilon 3", 10, 3, 3, 91.6)]
# Name, fraction of the noise, whether the audit must refute epsilon 1.
AUDITS = [("audit, all of the noise", 1, False), ("audit, a quarter of the noise", 0.25, True)]


def swarm(mnist: pathlib.Path, nodes: int, epsilon: float, rate: float, seed: int) -> str:
    return json.dumps({
        "swarm": {"nodes": nodes, "seed": seed}, "topology": {"kind": "star"},
        "rounds": {"max": 450, "deadline": "10min"}, "evaluation": {"every": 0},
        "model": {"kind": "mlp", "layers": [784, 128, 10]},
        "data": {"kind": "idx", "path": str(mnist.resolve())},
        "strategy": {"kind": "sgd", "learning_rate": rate, "local_steps": 1},
        "privacy": {"epsilon": epsilon, "delta": 1e-5, "clip": 1, "sample_rate": 1 / 30,
                    "rows": 60000 // nodes, "public_test_set": True}})


def result_of(command: list[str], file: str) -> Any:
    with tempfile.TemporaryDirectory() as state:  # MNIST is public, so no ledger need last
        done = subprocess.run(command, input=file, capture_output=True, text=True, check=False,
                              env={**os.environ, "XDG_STATE_HOME": state})
    if not done.stdout:  # an audit that refutes the claim exits with 1, and prints its result
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def print_row(name: str, values: list[float], target: str, met: bool) -> bool:
    print(f"| {name} | {statistics.mean(values):.2f} ({min(values):.2f}–{max(values):.2f}) | "
          f"{target}{'' if met else ', missed'} |", flush=True)
    return met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling")
    parser.add_argument("mnist", type=pathlib.Path)
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--only", default="", help="run the rows whose name has this word")
    flags = parser.parse_args()
    seeds = range(1, flags.seeds + 1)
    met = []
    print("| Case | Accuracy in per cent: mean (range) | Target |\n|---|---|---|")
    for name, nodes, epsilon, rate, target in (row for row in ROWS if flags.only in row[0]):
        command = [flags.starling, "run", "-", "--quiet", "--json", "-"]
        values = [100 * result_of(command, swarm(flags.mnist, nodes, epsilon, rate, seed))[
            "accuracy"] for seed in seeds]
        met.append(print_row(name, values, str(target), statistics.mean(values) >= target))
    print("\n| Case | Lower bound on epsilon: mean (range) | Target |\n|---|---|---|")
    for name, scale, refutes in (row for row in AUDITS if flags.only in row[0]):
        command = [flags.starling, "privacy", "audit", "-", "--noise-scale", str(scale), "--json"]
        values = [result_of(command, swarm(flags.mnist, 1, 1, 4, seed))["epsilon_lower_bound"]
                  for seed in seeds]
        met.append(print_row(name, values, "above 1" if refutes else "at most 1",
                             all((value > 1) == refutes for value in values)))
    return int(not all(met))


if __name__ == "__main__":
    sys.exit(main())
