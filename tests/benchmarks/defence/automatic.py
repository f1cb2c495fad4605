"""Measures the automatic defence on MNIST, and prints the tables of docs/benchmarks/attacks.md.

Usage: automatic.py STARLING MNIST_FOLDER RESULT_FOLDER [MINUTES]

It starts no further grid after MINUTES (default 60), and a second call continues.
"""
import itertools
import json
import pathlib
import subprocess
import sys
import time

SIZES = [(3, 1), (5, 1), (10, 3), (20, 6)]
LOCAL_STEPS = [1, 10]
SEEDS = [1, 2, 3, 4, 5]
TOTAL_STEPS = 600


def rows(names):
    return [{"name": name, "attack": name} for name in names.split()]


# The rule and the attacks of each grid. The optimal attacks come last, as they cost the most.
GRIDS = {
    "mean": ("mean", [{"name": "none, with the mean", "count": 0}]),
    "fixed": ("auto", [
        {"name": "none", "count": 0},
        *rows("label_flip sign_flip gaussian infinity nan drop model_replacement free_rider "
              "colluding_cluster mimic min_max min_sum a_little_is_enough inner_product"),
        {"name": "inner_product, scale 1", "attack": "inner_product", "scale": 1},
        *rows("backdoor")]),
    "quorum": ("auto", [{"name": "drop, with a quorum of n - f", "attack": "drop"}]),
    "threat": ("covariance_filter", [  # what `threat: backdoor` selects
        {"name": "threat: backdoor; backdoor", "attack": "backdoor"},
        {"name": "threat: backdoor; inner_product, scale 1", "attack": "inner_product",
         "scale": 1}]),
    "optimal": ("auto", rows("optimal_inner_product optimal_a_little_is_enough")),
}


def grid(name, seed, steps, size, data):
    rule, attacks = GRIDS[name]
    quorum = {"quorum": 1 - size[1] / size[0]} if name == "quorum" else {}
    return {
        "swarm": {
            "swarm": {"nodes": size[0]},
            "topology": {"kind": "star"},
            "rounds": {"max": TOTAL_STEPS // steps, **quorum},
            "model": {"kind": "mlp", "layers": [784, 100, 10]},
            "strategy": {"kind": "sgd", "learning_rate": 0.05, "momentum": 0.9,
                         "weight_decay": 0.0001, "batch": 32, "local_steps": steps},
            "data": {"kind": "idx", "path": str(pathlib.Path(data).resolve())},
            "evaluation": {"every": 50 // steps}},
        "byzantine": size[1],
        "rules": [{"name": rule, "rule": rule}],
        "attacks": attacks,
        "partitions": [{"name": "Dirichlet 0.5", "kind": "dirichlet", "alpha": 0.5}],
        "seeds": [seed],
        "average_last": 3}


def summary(cells, key):
    if any(cell[key] is None for cell in cells):
        return "stops"
    values = [100 * cell[key] for cell in cells]
    if not values:
        return "–"
    text = f"{sum(values) / len(values):.1f} ± {(max(values) - min(values)) / 2:.1f}"
    return text if len(values) == len(SEEDS) else f"{text} ({len(values)} of {len(SEEDS)})"


def print_table(folder, steps):
    columns = [[json.loads(line)
                for file in folder.glob(f"*-{steps}-{nodes}.results/cells.jsonl")
                for line in file.read_text().splitlines()[1:]] for nodes, _ in SIZES]
    print(f"\nLocal steps: {steps}. Runs: {sum(map(len, columns))}.\n")
    print("| Attack | " + " | ".join(f"{f} of {n}" for n, f in SIZES) + " |")
    print("|---|" + "--:|" * len(SIZES))
    lines = [(attack["name"], attack["name"], "accuracy")
             for _, attacks in GRIDS.values() for attack in attacks]
    lines.append(("the backdoor's success rate", "backdoor", "backdoor_success"))
    lines.append(("threat: backdoor; its success rate", "threat: backdoor; backdoor",
                  "backdoor_success"))
    for title, attack, key in lines:
        figures = [summary([cell for cell in cells if cell["attack"] == attack], key)
                   for cells in columns]
        print(f"| {title} | " + " | ".join(figures) + " |")


def main(program, data, results, minutes="60"):
    folder = pathlib.Path(results)
    folder.mkdir(parents=True, exist_ok=True)
    end = time.monotonic() + 60 * float(minutes)
    for name, seed, steps, size in itertools.product(GRIDS, SEEDS, LOCAL_STEPS, SIZES):
        if time.monotonic() >= end:
            break
        if name == "quorum" and size[0] <= 3 * size[1]:
            continue  # too few updates for a defence
        file = folder / f"{name}-{seed}-{steps}-{size[0]}.yaml"
        file.write_text(json.dumps(grid(name, seed, steps, size, data)))
        subprocess.run([program, "attack", "--quiet", file], check=True)
    for steps in LOCAL_STEPS:
        print_table(folder, steps)


if __name__ == "__main__":
    main(*sys.argv[1:])
