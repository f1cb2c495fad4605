#!/usr/bin/env python3
"""Shared searches beside pycma, in one run. Needs the packages starling, cma and ioh.

Usage: measure.py [bbob] [busy] [overhead] [--dimensions 5 10 20] [--instances 1 2 3 4 5]
"""
import argparse
import contextlib
import random
import statistics
import time
import warnings

import cma
import ioh
import numpy as np

import starling

BUDGET = 10_000
TARGETS = 10.0 ** np.linspace(2, -8, 51)


class Spent(BaseException):
    pass


def ours(function, dimension, seed, units=1.0):
    side = 5.0 * np.ones(dimension) * units
    starling.Swarm(seed=seed).minimise(lambda x: function(x / units), -side, side,
                                       evaluations=BUDGET, threads=1)


def ours_with_units(function, dimension, seed):
    ours(function, dimension, seed, np.logspace(-4, 4, dimension))


def pycma(function, dimension, seed):
    starts = np.random.default_rng(seed)
    cma.fmin2(function, lambda: starts.uniform(-4, 4, dimension), 2,
              {"bounds": [-5, 5], "seed": seed, "verbose": -9}, restarts=9)


def solve(solver, number, instance, dimension):
    """Returns the share of the targets reached, the calls, and the distinct points."""
    problem, gaps, seen = ioh.get_problem(number, instance, dimension), [], set()
    least = problem.optimum.y

    def function(x):
        if len(gaps) >= BUDGET or (gaps and gaps[-1] <= TARGETS[-1]):
            raise Spent
        seen.add(x.tobytes())
        gaps.append(problem(x.tolist()) - least)
        return gaps[-1]

    with contextlib.suppress(Spent):
        solver(function, dimension, 100 * instance + number)
    return np.mean(min(gaps) <= TARGETS), len(gaps), len(seen)


def bbob(given):
    for dimension in given.dimensions:
        for solver in ours, ours_with_units, pycma:
            shares, calls, points = np.transpose([solve(solver, number, instance, dimension)
                                                  for instance in given.instances
                                                  for number in range(1, 25)])
            print(f"d = {dimension:2} {solver.__name__:16} {shares.mean():.1%} of the targets, "
                  f"{1 - points.sum() / calls.sum():.2%} repeats", flush=True)


def bowl(x):
    return float(np.sum((x - 1.3) ** 2))


def time_to_target(mode, seed):
    spent = {}

    def slow(x):
        seconds = 0.08 * random.Random(x.tobytes()).lognormvariate(0, 1)
        time.sleep(spent.setdefault(x.tobytes(), seconds))
        return bowl(x)

    began = time.perf_counter()
    starling.Swarm(seed=seed, rounds={"mode": mode}).minimise(
        slow, [-5] * 6, [5] * 6, target=1e-3, evaluations=BUDGET, threads=8)
    took = time.perf_counter() - began
    return sum(spent.values()) / 8 / took, took, len(spent)


def busy(_):
    for mode in "synchronous", "asynchronous":
        share, seconds, calls = np.median([time_to_target(mode, seed) for seed in range(1, 6)], 0)
        print(f"{mode:13} {share:.0%} busy, {seconds:.1f} s and {calls:.0f} calls to the target",
              flush=True)


def microseconds_per_call(solver, seed):
    calls = 0

    def trivial(x):
        nonlocal calls
        calls += 1
        if calls > BUDGET:
            raise Spent
        return (x[0] * 1e6) % 1

    began, processor = time.perf_counter(), time.process_time()
    with contextlib.suppress(Spent):
        solver(trivial, 10, seed)
    return np.array([time.perf_counter() - began, time.process_time() - processor]) / calls * 1e6


def overhead(_):
    for solver in ours, pycma:
        runs = [microseconds_per_call(solver, seed) for seed in range(1, 6)]
        wall, processor = map(statistics.median, zip(*runs))
        print(f"{solver.__name__:6} {wall:.1f} µs a call, {processor:.1f} µs of CPU", flush=True)


if __name__ == "__main__":
    parts = {one.__name__: one for one in (overhead, busy, bbob)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", default=list(parts))
    parser.add_argument("--dimensions", nargs="+", type=int, default=[5, 10, 20])
    parser.add_argument("--instances", nargs="+", type=int, default=[1, 2, 3, 4, 5])
    arguments = parser.parse_args()
    warnings.simplefilter("ignore")
    for name in arguments.parts:
        parts[name](arguments)
