#!/usr/bin/env python3
"""Turns a table into the samples that an image has compiled in.

Usage: embed_samples.py TABLE.csv OUT
A row is 1 to 128 inputs from -4 to 4, then a class from 0 to 15. The first may be titles.
"""
import csv
import pathlib
import sys

UNIT = 32  # optimizers::sample_unit


def sample_of(cells: list[str]) -> list[int]:
    *inputs, label = (float(cell.replace(",", ".")) for cell in cells)
    if label not in range(16) or not 0 < len(inputs) <= 128 or not all(abs(x) <= 4 for x in inputs):
        raise ValueError("out of range")
    return [int(label), *(min(round(x * UNIT), 127) for x in inputs)]


def main(table: str, out: str) -> None:
    text = pathlib.Path(table).read_text(encoding="utf-8-sig", errors="replace")
    separator = next((one for one in "\t;" if one in text), ",")
    samples: list[list[int]] = []
    for line, cells in enumerate(csv.reader(text.splitlines(), delimiter=separator), 1):
        if not any(cells) or (line == 1 and cells[-1].strip()[:1].isalpha()):
            continue
        try:
            samples.append(sample_of(cells))
            if len(cells) != len(samples[0]):
                raise ValueError(f"{len(cells)} columns after {len(samples[0])}")
        except ValueError as wrong:
            sys.exit(f"{table}:{line}: {wrong} "
                     "(accepted: 1 to 128 inputs from -4 to 4, then a class from 0 to 15)")
    if not samples:
        sys.exit(f"{table}: it has no rows")
    rows = "".join(f"{{{', '.join(map(str, sample))}}},\n" for sample in samples)
    pathlib.Path(out).write_text(
        f"static constexpr signed char samples[][{len(samples[0])}] = {{\n{rows}}};\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
