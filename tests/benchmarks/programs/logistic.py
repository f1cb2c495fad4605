#!/usr/bin/env python3
"""Times a logistic model in Starling's `glm` and in statsmodels' `Logit`, on rows in memory.

Usage: PYTHONPATH=build/release/python logistic.py [--rows N] [--repetitions N]

Both run on one thread of this process, in turns. Starling's time includes compiling and installing
the program, with the rows at five sites and the default policy. It fails if the results differ, or
if Starling is less than three times as fast.
"""
import argparse
import os
import statistics
import sys
import time

os.environ["OPENBLAS_NUM_THREADS"] = "1"
os.environ["OPENBLAS_VERBOSE"] = "2"  # prints the kernel: an old OpenBLAS may pick a slow one

import numpy as np  # noqa: E402
import statsmodels.api as sm  # noqa: E402

import starling.programs as sp  # noqa: E402

COLUMNS = 20
SITES = 5
RATIO_MIN = 3


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--repetitions", type=int, default=5)
    options = parser.parse_args()
    random = np.random.default_rng(1)
    x = random.normal(size=(options.rows, COLUMNS))
    risk = 1 / (1 + np.exp(-x @ random.normal(0, 0.3, COLUMNS)))
    y = (random.random(options.rows) < risk).astype(float)
    design = sm.add_constant(x)
    names = [f"x{j}" for j in range(COLUMNS)]
    columns = {"y": y, **dict(zip(names, x.T))}
    sites = {f"site{i}": {name: values[i::SITES].copy() for name, values in columns.items()}
             for i in range(SITES)}

    def federated() -> list[object]:
        program = sp.bundled("glm", formula="y ~ " + " + ".join(names), family="binomial")
        table = program.run(sites).tables["coefficients"]
        return [table["estimate"], table["standard_error"]]

    def pooled() -> list[object]:
        fit = sm.Logit(y, design).fit(disp=False)
        return [fit.params, fit.bse]

    fits = {"Starling glm": federated, "statsmodels Logit": pooled}
    seconds: dict[str, list[float]] = {name: [] for name in fits}
    results = {}
    for _ in range(options.repetitions):
        for name, fit in fits.items():
            start = time.process_time()
            results[name] = np.array(fit())
            seconds[name].append(time.process_time() - start)
    for name, times in seconds.items():
        print(f"{name:18} {statistics.median(times):.3f} s ({min(times):.3f}–{max(times):.3f})")
    ours, theirs = (statistics.median(times) for times in seconds.values())
    error = np.max(np.abs(results["Starling glm"] / results["statsmodels Logit"] - 1))
    print(f"ratio {theirs / ours:.2f}, at least {RATIO_MIN}; relative difference {error:.1e}")
    return int(not (theirs / ours >= RATIO_MIN and error <= 1e-8))


if __name__ == "__main__":
    sys.exit(main())
