#!/usr/bin/env python3
"""Runs one Flower app in Flower's simulation runtime and in Starling's, in turns, and compares.

Needs starling, flwr[simulation], torch and psutil. docs/benchmarks/flower.md has the method.
"""
import argparse
import contextlib
import importlib.metadata
import json
import math
import os
import pathlib
import statistics
import sys
import tempfile
import time

import psutil

HERE = pathlib.Path(__file__).resolve().parent
CORES = len(os.sched_getaffinity(0))
SAMPLE_SECONDS = 0.25


def command(runtime, nodes, at_once, config):
    if runtime == "Flower":
        return [sys.executable, HERE / "flower_runtime.py", HERE / "app", str(nodes),
                str(CORES // at_once), json.dumps(config)]
    pairs = " ".join(f"{key}={json.dumps(value)}" for key, value in config.items())
    return [sys.executable, "-m", "starling.flower", HERE / "app", "--nodes", str(nodes),
            "--threads", str(at_once), "--run-config", pairs]


def memory_bytes(root):
    """The proportional set size of a process and its descendants: shared pages count once."""
    total = 0
    with contextlib.suppress(psutil.NoSuchProcess):
        for process in [root, *root.children(recursive=True)]:
            with contextlib.suppress(psutil.NoSuchProcess):
                total += process.memory_full_info().pss
    return total


def run(runtime, nodes, at_once, config, watch_memory=False):
    """One run in a new process. Memory is read in runs of its own, as reading it takes time."""
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/log", "w+") as log:
        output = pathlib.Path(folder, "rounds.json")
        began, peak = time.monotonic(), 0
        with psutil.Popen(command(runtime, nodes, at_once, {**config, "output": str(output)}),
                          stdout=log, stderr=log) as process:
            while watch_memory and process.poll() is None:
                peak = max(peak, memory_bytes(process))
                time.sleep(SAMPLE_SECONDS if runtime == "Flower" else SAMPLE_SECONDS / 10)
            status = process.wait()
        if status or not output.exists():
            log.seek(0)
            sys.exit(f"{runtime} failed:\n{log.read()}")
        noted = json.loads(output.read_text())
    if any(len(one["clients"]) != nodes for one in noted["rounds"]):
        sys.exit(f"{runtime}: a round lacks clients")
    return {**figures_of(noted["rounds"]), "norm": noted["norm"], "megabytes": peak / 1e6,
            "first": noted["rounds"][0]["ended"] - began}


def figures_of(rounds):
    """Of all rounds but the first, which imports and warms up."""
    seconds = rounds[-1]["ended"] - rounds[0]["ended"]
    clients = [client for one in rounds[1:] for client in one["clients"]]
    covered, until = 0.0, -math.inf
    for began, ended in sorted((client["began"], client["ended"]) for client in clients):
        covered += max(0.0, ended - max(began, until))
        until = max(until, ended)
    cpu = rounds[-1]["server_process_cpu"] - rounds[0]["server_process_cpu"]
    return {"rate": (len(rounds) - 1) / seconds, "round": seconds / (len(rounds) - 1),
            "idle": 100 * (1 - covered / seconds),
            "cpu": 100 * (1 - sum(client["cpu"] for client in clients) / cpu)}


def in_turns(repetitions, nodes, at_once, config, watch_memory=False):
    runs = {"Flower": [], "Starling": []}
    for _ in range(repetitions):
        for runtime, found in runs.items():
            found.append(run(runtime, nodes, at_once[runtime], config, watch_memory))
            print(".", end="", file=sys.stderr, flush=True)
    norms = [one["norm"] for found in runs.values() for one in found]
    if not math.isclose(min(norms), max(norms), rel_tol=1e-4):
        sys.exit(f"the runs ended with different models; their norms are {norms}")
    return runs


def spread(values):
    def text(value):
        return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"

    values = list(values)
    extremes = f" ({text(min(values))}–{text(max(values))})" if len(values) > 1 else ""
    return text(statistics.median(values)) + extremes


def row(title, runs, key, target):
    theirs, ours = ([one[key] for one in runs[runtime]] for runtime in ("Flower", "Starling"))
    ratios = spread(a / b for a, b in zip(ours, theirs))
    print(f"| {title} | {spread(theirs)} | {spread(ours)} | {ratios} | {target} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--repetitions", type=int, help="default: 3 for the rate, 2 for the rest")
    parser.add_argument("--flower-actors", type=int, default=CORES, choices=range(1, CORES + 1),
                        help="Ray actors, which share the cores (default: one for each core)")
    parser.add_argument("--tiny", action="store_true", help="only shows that it works")
    options = parser.parse_args()
    nodes, size, rounds, cnn_nodes, examples = (4, 100, 2, 2, 32) if options.tiny else (
        100, 100_000, 6, 10, 1024)
    repetitions, actors = 1 if options.tiny else options.repetitions, options.flower_actors
    trivial = nodes, {"Flower": actors, "Starling": 1}, {"size": size, "num-server-rounds": rounds}
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # the first runs also fill Python's caches
    memory = in_turns(repetitions or 2, *trivial, watch_memory=True)
    timed = in_turns(repetitions or 3, *trivial)
    cnn = in_turns(repetitions or 2, cnn_nodes, {"Flower": actors, "Starling": CORES},
                   {"task": "cnn", "size": examples, "num-server-rounds": min(rounds, 4)})
    versions = ", ".join(f"{name} {importlib.metadata.version(name)}"
                         for name in ("flwr", "ray", "torch", "numpy"))
    print(f"\n{CORES} cores, {actors} Ray actors; {versions}; median (minimum–maximum)\n")
    print("| case | Flower | Starling | Starling / Flower | target |\n|---|---|---|---|---|")
    row(f"{nodes} clients, {size:,} parameters: rounds a second", timed, "rate", "at least 5")
    row("the same: seconds until the first round has ended", timed, "first", "at most 0.2")
    row("the same: peak memory of all processes, MB", memory, "megabytes", "at most 0.33")
    row(f"{cnn_nodes} clients with a CNN: seconds a round", cnn, "round", "at most 1")
    row("the same: % of the time in which no client works", cnn, "idle", "Starling under 5")
    print(f"| the same: % of the CPU time outside the clients | – | "
          f"{spread(one['cpu'] for one in cnn['Starling'])} | – | Starling under 5 |")


if __name__ == "__main__":
    main()
