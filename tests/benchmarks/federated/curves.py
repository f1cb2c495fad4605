#!/usr/bin/env python3
"""Draws accuracy over rounds and over bytes for some methods, as the guide shows it.

Usage: curves.py STARLING MNIST_FOLDER PICTURE.png
"""
import json
import pathlib
import subprocess
import sys
import tempfile

import numpy as np
from matplotlib import pyplot

SWARM = pathlib.Path(__file__).resolve().parents[3] / "examples/federated.yaml"
NESTEROV = "server.kind=nesterov server.learning_rate=0.3"
METHODS = {"plain averaging": "", "server: Nesterov": NESTEROV,
           "server: Adam": "server.kind=adam server.beta1=0.5",
           "SCAFFOLD": "strategy.kind=scaffold",
           "Nesterov, int4 updates": f"{NESTEROV} exchange.compression=int4"}


def curve(starling: str, sets: list[str]) -> np.ndarray:
    """Shape: rounds × (accuracy, bytes)."""
    with tempfile.TemporaryDirectory() as folder:
        out = pathlib.Path(folder, "run.json")
        subprocess.run([starling, "run", SWARM, "--quiet", "--virtual-time", "--json", out,
                        "--no-report",
                        *(word for one in sets for word in ("--set", one))], check=True)
        rounds = json.loads(out.read_text(encoding="utf-8"))["per_round"]
    return np.array([(one["accuracy"], one["bytes"]) for one in rounds])


def main(starling: str, mnist: str, picture: str) -> None:
    figure, (rounds, sent) = pyplot.subplots(1, 2, sharey=True, figsize=(10, 3.8), layout="tight")
    for name, method in METHODS.items():
        sets = [f"data.path={mnist}", "rounds.max=80", *method.split()]
        accuracy, size = np.mean([curve(starling, [*sets, f"swarm.seed={seed}"])
                                  for seed in range(1, 6)], axis=0).T
        style = ":" if "int4" in name else "-"
        rounds.plot(range(1, len(size) + 1), 100 * accuracy, style, label=name)
        sent.plot(size.cumsum() / 1e6, 100 * accuracy, style)
    rounds.set(xlabel="round", ylabel="% right", ylim=(60, 95))
    sent.set(xlabel="MB sent, both ways", xlim=(0, 160))
    rounds.legend(loc="lower right", frameon=False)
    for plot in rounds, sent:
        plot.grid(alpha=0.3)
    figure.savefig(picture)


if __name__ == "__main__":
    main(*sys.argv[1:])
