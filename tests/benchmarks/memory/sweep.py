#!/usr/bin/env python3
"""Prints the memory that `starling describe` estimates beside the measured peak of real runs."""
import argparse
import os
import pathlib
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration"))
import memory_cases as cases  # noqa: E402


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling")
    parser.add_argument("names", nargs="*", metavar="CASE", help="default: all but gpt-large")
    parser.add_argument("--threads", type=int, default=2)
    options = parser.parse_args()
    starling = os.path.abspath(options.starling)
    local = {**cases.IN_ONE_PROCESS, **cases.LARGE}
    print(f"{'case':32}{'measured':>9}{'estimate':>9}{'at least':>9}  MiB; error")
    for name in options.names or [*cases.IN_ONE_PROCESS, *cases.ON_HOSTS]:
        with tempfile.TemporaryDirectory() as folder:
            if name in local:
                rows = [cases.in_one_process(starling, folder, local[name], options.threads)]
            else:
                rows = cases.on_hosts(starling, folder, cases.ON_HOSTS[name], options.threads)
        for estimate, measured in rows:
            amounts = (measured, estimate["peak"], estimate["at_least"])
            print(f"{name:32}" + "".join(f"{one / cases.MIB:9.0f}" for one in amounts) +
                  f"{estimate['peak'] / measured - 1:+11.0%}", flush=True)


if __name__ == "__main__":
    main()
