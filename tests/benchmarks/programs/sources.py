#!/usr/bin/env python3
"""Times `glm` on 3 of 20 columns from four formats, beside pandas with statsmodels.

Usage: sources.py STARLING [--rows N] [--repetitions N]

Starling's figures are those of a whole process. Those of pandas leave out its start and imports,
and it reads only the three columns. It then compares a study of four analyses with its largest one.
It fails if results differ, or if a target is missed by more than 5 %.
"""
import argparse
import contextlib
import json
import os
import pathlib
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time

os.environ["OPENBLAS_NUM_THREADS"] = "1"

import numpy as np  # noqa: E402
import pandas as pd  # noqa: E402
import statsmodels.formula.api as smf  # noqa: E402

USED = ["x0", "x1", "x2"]
READERS = {
    "t.csv": lambda: pd.read_csv("t.csv", usecols=USED),
    "t.parquet": lambda: pd.read_parquet("t.parquet", columns=USED),
    "t.dta": lambda: pd.read_stata("t.dta", columns=USED),
    "t.sql": lambda: pd.read_sql("SELECT x0, x1, x2 FROM t", sqlite3.connect("t.db"))}
FORMULAS = [f"x{i} ~ x{i + 1} + x{i + 2}" for i in range(0, 12, 3)]


def write_tables(rows: int) -> None:
    numbers = np.random.default_rng(0).normal(50, 10, (rows, 19)).round(2)
    table = pd.DataFrame(numbers).add_prefix("x").assign(sex=1)
    table.to_csv("t.csv", index=False)
    table.to_parquet("t.parquet")
    table.to_stata("t.dta", write_index=False, value_labels={"sex": {1: "female"}})
    table.to_sql("t", sqlite3.connect("t.db"), index=False)
    pathlib.Path("t.sql").write_text("-- database: t.db\nSELECT * FROM t\n")
    pathlib.Path("study.yaml").write_text(json.dumps({"analyses": {
        f"m{i}": {"program": "glm", "formula": formula} for i, formula in enumerate(FORMULAS)}}))


def measured(starling: str, *words: str) -> tuple[float, float]:
    """Seconds, and the peak of resident MiB. `time` keeps this process's memory out of that."""
    start = time.perf_counter()
    subprocess.run(["/usr/bin/time", "-o", "peak", "-f", "%M", starling, "program", "run", *words,
                    "--json", "out.json"], check=True, capture_output=True)
    return time.perf_counter() - start, int(pathlib.Path("peak").read_text()) / 1024


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling", type=os.path.abspath)
    parser.add_argument("--rows", type=int, default=300_000)
    parser.add_argument("--repetitions", type=int, default=7)
    options = parser.parse_args()
    turns: dict[str, list[tuple[float, ...]]] = {file: [] for file in READERS}
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        write_tables(options.rows)
        for _ in range(options.repetitions):
            for file, read in READERS.items():
                start = time.perf_counter()
                fit = smf.glm(FORMULAS[0], read()).fit()
                expected, theirs = [*zip(fit.params, fit.bse)], time.perf_counter() - start
                one = measured(options.starling, "glm", "--formula", FORMULAS[0], "--data", file)
                found = json.loads(pathlib.Path("out.json").read_text())["coefficients"]
                np.testing.assert_allclose(
                    [(row["estimate"], row["standard_error"]) for row in found], expected, 1e-7)
                turns[file].append(
                    (theirs, *one, *measured(options.starling, "study.yaml", "--data", file)))
    medians = {file: [*map(statistics.median, zip(*rows))] for file, rows in turns.items()}
    print("source      pandas s   glm s     MiB  study s     MiB")
    for file, row in medians.items():
        print(f"{file:10} {row[0]:9.3f} {row[1]:7.3f} {row[2]:7.1f} {row[3]:8.3f} {row[4]:7.1f}")
    return int(any(seconds > 1.05 * min(theirs, medians["t.csv"][1]) or study_mib > 1.5 * mib
                   for theirs, seconds, mib, _, study_mib in medians.values()))


if __name__ == "__main__":
    sys.exit(main())
