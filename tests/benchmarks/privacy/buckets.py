#!/usr/bin/env python3
"""MNIST accuracy with secure aggregation: with shared noise, and under attack.

Prints a Markdown table of means over the seeds, and fails if a row misses its target.

Usage: buckets.py STARLING MNIST_FOLDER [--seeds N] [--only WORD]
"""
import argparse
import dataclasses
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
from typing import Any

Settings = dict[str, Any]

COMMON: Settings = {"topology": {"kind": "star"}, "evaluation": {"every": 0},
                    "model": {"kind": "mlp", "layers": [784, 128, 10]},
                    "secure_aggregation": {"enabled": True}}


@dataclasses.dataclass
class Row:
    name: str
    settings: Settings
    target: float = 0  # per cent; with `versus`, relative to that row
    versus: str = ""


def shared_noise(nodes: int, rate: float, **more: Any) -> Settings:
    """450 private steps at a sample rate of 1/30, with epsilon 3."""
    return {"swarm": {"nodes": nodes}, "rounds": {"max": 450},
            "strategy": {"kind": "sgd", "learning_rate": rate, "local_steps": 1},
            "privacy": {"epsilon": 3, "delta": 1e-5, "clip": 1, "sample_rate": 1 / 30,
                        "rows": 60000 // nodes, "shared_noise": True, "public_test_set": True},
            **more}


def sixty_nodes(alpha: float = 1, **more: Any) -> Settings:
    """15 buckets of 4 with equal weights and without noise, and 40 rounds of 5 steps."""
    return {"swarm": {"nodes": 60}, "rounds": {"max": 40},
            "strategy": {"kind": "sgd", "learning_rate": 0.2, "batch": 32, "local_steps": 5},
            "data": {"partition": {"kind": "dirichlet", "alpha": alpha}},
            "aggregation": {"weights": {"samples": False}}, **more}


def robust(byzantine: int) -> Settings:
    return {"rule": "trimmed_mean", "byzantine": byzantine, "before": ["nnm"]}


def attacked(alpha: float = 1, **attack: Any) -> Settings:
    return sixty_nodes(alpha, aggregation=robust(5), adversaries={"count": 5, **attack})


ROWS = [
    Row("shared noise, one bucket of ten, t = 8, c = 2", shared_noise(10, 6, secure_aggregation={
        "enabled": True, "bucket_size": 10, "threshold": 8, "colluders": 2}), 93.9),
    Row("shared noise, five buckets, random words", shared_noise(
        20, 2.5, aggregation=robust(1), adversaries={"count": 1, "in_bucket": "random_words"}),
        91.3),
    Row("not masked", sixty_nodes(secure_aggregation={"enabled": False})),
    Row("no attack", sixty_nodes(), -0.1, "not masked"),
    Row("random words", attacked(in_bucket="random_words"), -0.5, "no attack"),
    Row("random words against mean",
        sixty_nodes(adversaries={"count": 5, "in_bucket": "random_words"})),
    Row("a little is enough, 1.5", attacked(in_bucket="whole_sum", attack="a_little_is_enough",
                                            scale=1.5), -0.5, "no attack"),
    Row("the honest mean reversed", attacked(in_bucket="whole_sum", attack="inner_product",
                                             scale=1), 86.5),
    Row("Dirichlet(0.2), no attack", sixty_nodes(0.2)),
    Row("Dirichlet(0.2), random words", attacked(0.2, in_bucket="random_words"), -1.5,
        "Dirichlet(0.2), no attack"),
]


def accuracy(starling: str, mnist: pathlib.Path, settings: Settings, seed: int) -> float:
    swarm = {**COMMON, **settings, "swarm": {**settings["swarm"], "seed": seed},
             "data": {"kind": "idx", "path": str(mnist.resolve()), **settings.get("data", {})}}
    swarm["rounds"] = {**swarm["rounds"], "deadline": "10min"}
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder) / "swarm.yaml"
        file.write_text(json.dumps(swarm), encoding="utf-8")
        done = subprocess.run([starling, "run", str(file), "--quiet", "--json", "-"],
                              capture_output=True, text=True, check=False,
                              env={**os.environ, "XDG_STATE_HOME": folder})  # a new ledger
    if done.returncode != 0:
        sys.exit(done.stderr)
    return 100 * float(json.loads(done.stdout)["accuracy"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling")
    parser.add_argument("mnist", type=pathlib.Path)
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--only", default="", help="run the rows whose name has this word")
    flags = parser.parse_args()
    print("| Case | Accuracy in per cent: mean (range) | Target |\n|---|---|---|")
    means: dict[str, float] = {}
    missed = False
    for row in (row for row in ROWS if flags.only in row.name):
        values = [accuracy(flags.starling, flags.mnist, row.settings, seed)
                  for seed in range(1, flags.seeds + 1)]
        mean = means[row.name] = statistics.mean(values)
        verdict = ""
        if row.target and (not row.versus or row.versus in means):
            target = means.get(row.versus, 0) + row.target
            verdict = f"{target:.2f}" + (", missed" if mean < target else "")
            missed = missed or mean < target
        print(f"| {row.name} | {mean:.2f} ({min(values):.2f}–{max(values):.2f}) | {verdict} |",
              flush=True)
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
