#!/usr/bin/env python3
"""Quantising and masking one update: `starling bench masking` and Flower's SecAgg+, in turns.

    build/environments/pytorch/bin/python tests/benchmarks/privacy/masking.py PROGRAM

Both sides are CPU time on one thread, without key agreement. Flower's side calls the functions that
its `secaggplus_mod` calls, with the default ranges; it leaves out the weighting and serialisation.
Prints a Markdown table, and fails if a target is missed at a million numbers and 9 neighbours.
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import time

import flwr
import numpy as np
from flwr.common.secure_aggregation import ndarrays_arithmetic as arithmetic
from flwr.common.secure_aggregation.quantization import quantize
from flwr.common.secure_aggregation.secaggplus_utils import pseudo_rand_gen

CLIPPING_RANGE, QUANTIZATION_RANGE, MODULUS = 8.0, 2**22, 2**32
MILLISECONDS_MAX, SPEEDUP_MIN, BYTES_MAX = 15, 5, 4.001


def flower(update, neighbours):
    """Milliseconds, and bytes per number."""
    seeds = [os.urandom(32) for _ in range(neighbours + 1)]
    before = time.thread_time()
    masked = quantize([update], CLIPPING_RANGE, QUANTIZATION_RANGE)
    for i, seed in enumerate(seeds):
        combine = arithmetic.parameters_subtraction if i % 2 else arithmetic.parameters_addition
        masked = combine(masked, pseudo_rand_gen(seed, MODULUS, [update.shape]))
    masked = arithmetic.parameters_mod(masked, MODULUS)
    return (time.thread_time() - before) * 1e3, masked[0].nbytes / update.size


def starling(program, elements, neighbours):
    lines = subprocess.run(
        [program, "bench", "masking", "--json", f"--elements={elements}",
         f"--neighbours={neighbours}", "--repetitions=3"],
        check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    return tuple(json.loads(line)["value"] for line in lines)


def spread(values):
    return f"{statistics.median(values):.1f} ({min(values):.1f}–{max(values):.1f})"


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("program", help="the path of starling")
    parser.add_argument("--elements", type=int, default=1_000_000)
    parser.add_argument("--turns", type=int, default=9, help="each is the median of 3 runs")
    options = parser.parse_args()
    update = np.sin(np.arange(options.elements, dtype=np.float32))
    print(f"| Neighbours | Starling, ms | Flower {flwr.__version__}, ms | Ratio "
          "| Bytes per number, Starling | Flower |\n|---|---|---|---|---|---|")
    for neighbours in (3, 9):
        ours, theirs = [], []
        for _ in range(options.turns):
            milliseconds, our_bytes = starling(options.program, options.elements, neighbours)
            ours.append(milliseconds)
            milliseconds, their_bytes = sorted(flower(update, neighbours) for _ in range(3))[1]
            theirs.append(milliseconds)
        ratio = statistics.median(theirs) / statistics.median(ours)
        print(f"| {neighbours} | {spread(ours)} | {spread(theirs)} | {ratio:.1f} "
              f"| {our_bytes:.2f} | {their_bytes:.2f} |")
    missed = (statistics.median(ours) > MILLISECONDS_MAX or ratio < SPEEDUP_MIN
              or our_bytes > BYTES_MAX)
    if missed and options.elements == 1_000_000:
        sys.exit(f"missed a target: {MILLISECONDS_MAX} ms, {SPEEDUP_MIN} times Flower, 4 bytes")


if __name__ == "__main__":
    main()
