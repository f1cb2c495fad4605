#!/usr/bin/env python3
"""The speed of private training, beside plain training and Opacus, on one thread.

Prints a Markdown table of medians and ranges, and fails if a ratio misses its target.

Usage: training.py STARLING PYTHON [--repeats N] [--seconds S] [--only WORD]
PYTHON has the packages of opacus.txt.
"""
import argparse
import dataclasses
import json
import os
import pathlib
import random
import statistics
import struct
import subprocess
import sys
import tempfile
from typing import Any

ROWS = 60_000
MODELS = {"mlp": {"kind": "mlp", "layers": [784, 128, 10]}, "cnn-small": {"kind": "cnn-small"}}
COLUMNS = {"starling": "Starling", "private": "Starling, private", "plain": "PyTorch",
           "hooks": "Opacus, default", "ghost": "Opacus, ghost"}


@dataclasses.dataclass
class Case:
    model: str
    batch: int
    of_plain: float  # the targets for private speed
    of_ghost: float = 0

    @property
    def name(self) -> str:
        return f"{self.model}, batch {self.batch}"


CASES = [Case("mlp", 256, 0.55, 2), Case("mlp", 1024, 0.75), Case("cnn-small", 256, 0.6)]


def write_random_images(folder: pathlib.Path) -> None:
    draws = random.Random(1)
    for name, rows in (("train", ROWS), ("t10k", 10)):
        (folder / f"{name}-images-idx3-ubyte").write_bytes(
            struct.pack(">4I", 0x803, rows, 28, 28) + draws.randbytes(rows * 784))
        (folder / f"{name}-labels-idx1-ubyte").write_bytes(
            struct.pack(">2I", 0x801, rows) + bytes(i % 10 for i in range(rows)))


def result_of(command: list[str], stdin: str = "") -> Any:
    with tempfile.TemporaryDirectory() as state:  # each run has a new ledger
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False,
                              env={**os.environ, "XDG_STATE_HOME": state})
    if done.returncode != 0:
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def starling_speed(program: str, data: pathlib.Path, case: Case, private: bool,
                   steps: int) -> float:
    swarm: dict[str, Any] = {
        "swarm": {"nodes": 1}, "topology": {"kind": "star"}, "model": MODELS[case.model],
        "rounds": {"max": 1, "deadline": "10min"}, "data": {"kind": "idx", "path": str(data)},
        "strategy": {"kind": "sgd", "learning_rate": 0.01, "local_steps": steps}}
    if private:
        swarm["privacy"] = {"epsilon": 100, "noise_multiplier": 1, "rows": ROWS,
                            "sample_rate": case.batch / ROWS, "public_test_set": True}
    else:
        swarm["strategy"]["batch"] = case.batch
    result = result_of([program, "run", "-", "--threads", "1", "--quiet", "--json", "-"],
                       json.dumps(swarm))
    return float(result["samples"] / result["seconds"])


def measure(flags: argparse.Namespace, data: pathlib.Path,
            case: Case) -> tuple[dict[str, list[float]], str]:
    """Runs the five in turns, so that a change of load affects all of them."""
    trial = starling_speed(flags.starling, data, case, False, 20)
    steps = max(2, round(flags.seconds * trial / case.batch))
    script = str(pathlib.Path(__file__).with_name("pytorch_steps.py"))
    speeds: dict[str, list[float]] = {column: [] for column in COLUMNS}
    versions = ""
    for _ in range(flags.repeats):
        for column in ("starling", "private"):
            speeds[column].append(
                starling_speed(flags.starling, data, case, column == "private", steps))
        for mode in ("plain", "hooks", "ghost"):
            result = result_of([flags.python, script, case.model, mode, str(case.batch),
                                str(flags.seconds)])
            speeds[mode].append(result["samples_per_second"])
            versions = result["versions"]
    return speeds, versions


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling")
    parser.add_argument("python")
    parser.add_argument("--repeats", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=4, help="of each measurement")
    parser.add_argument("--only", default="", help="run the cases whose name has this word")
    flags = parser.parse_args()
    print(f"| Examples/s | {' | '.join(COLUMNS.values())} | Private / plain | Private / ghost |")
    print("|---" * (len(COLUMNS) + 3) + "|")
    missed, versions = False, ""
    with tempfile.TemporaryDirectory() as folder:
        write_random_images(pathlib.Path(folder))
        for case in (case for case in CASES if flags.only in case.name):
            speeds, versions = measure(flags, pathlib.Path(folder), case)
            middle = {column: statistics.median(values) for column, values in speeds.items()}
            cells = [f"{middle[column]:,.0f} ({min(values):,.0f}–{max(values):,.0f})"
                     for column, values in speeds.items()]
            for other, target in (("starling", case.of_plain), ("ghost", case.of_ghost)):
                ratio = middle["private"] / middle[other]
                cells.append(f"{ratio:.2f}" + (f", below {target}" if ratio < target else ""))
                missed = missed or ratio < target
            print(f"| {case.name} | {' | '.join(cells)} |", flush=True)
    print(f"\n{versions}")
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
