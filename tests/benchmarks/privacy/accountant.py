#!/usr/bin/env python3
"""Measures the error and the time of `starling privacy epsilon` on reference cases.

Usage: accountant.py STARLING EPSILONS_JSON
Starling's time includes the start of the program. If dp_accounting is installed
(pip install dp-accounting), it runs beside it with its default grid of 1e-4, in this process.
Exits with 1 if Starling is outside -0.2 % to +1 %, or takes over 0.2 s in the median or 2 s once.
"""
from __future__ import annotations

import argparse
import importlib
import json
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

Case = dict[str, float]
Accountant = Callable[[Case], float]
REPEATS = 3


def starling_accountant(program: str) -> Accountant:
    def epsilon(case: Case) -> float:
        flags = [f"--{key.replace('_', '-')}={case[key]}"
                 for key in ("noise", "sample_rate", "steps", "delta")]
        printed = subprocess.check_output([program, "privacy", "epsilon", "--json", *flags])
        return float(json.loads(printed)["epsilon"])
    return epsilon


def google_accountant() -> Accountant | None:
    try:
        pld = importlib.import_module("dp_accounting.pld.privacy_loss_distribution")
    except ImportError:
        return None

    def epsilon(case: Case) -> float:
        step = pld.from_gaussian_mechanism(case["noise"], sampling_prob=case["sample_rate"])
        return float(step.self_compose(case["steps"]).get_epsilon_for_delta(case["delta"]))
    return epsilon


def measure(name: str, accountant: Accountant, cases: list[Case]) -> bool:
    """Prints one row, and returns whether the targets are met."""
    errors, seconds = [], []
    for case in cases:
        times = []
        for _ in range(REPEATS):
            start = time.perf_counter()
            epsilon = accountant(case)
            times.append(time.perf_counter() - start)
        errors.append(100 * (epsilon / case["epsilon_pld"] - 1))
        seconds.append(statistics.median(times))
    median = statistics.median(seconds)
    print(f"| {name} | {min(errors):+.3f} % to {max(errors):+.3f} % "
          f"| {1000 * median:.0f} ms | {1000 * max(seconds):.0f} ms |")
    return min(errors) >= -0.2 and max(errors) <= 1 and median <= 0.2 and max(seconds) <= 2


def main() -> int:
    parser = argparse.ArgumentParser(description="Measures the privacy accountant.")
    parser.add_argument("starling")
    parser.add_argument("epsilons", type=Path, help="privacy/epsilons.json of the test data")
    arguments = parser.parse_args()
    cases = json.loads(arguments.epsilons.read_text(encoding="utf-8"))
    print(f"| {len(cases)} cases | Error | Median | Slowest |\n|---|---|---|---|")
    passed = measure("Starling", starling_accountant(arguments.starling), cases)
    if other := google_accountant():
        measure("dp_accounting", other, cases)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
