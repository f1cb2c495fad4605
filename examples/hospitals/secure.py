#!/usr/bin/env python3
"""Trains with secure aggregation and with plain averaging, and fails unless the results agree.

Usage: secure.py [STARLING]            (default: starling, from the PATH)
"""
import json
import pathlib
import subprocess
import sys
from typing import Any

HERE = pathlib.Path(__file__).parent


def run(starling: str, swarm: str, *words: str) -> Any:
    done = subprocess.run([starling, "run", str(HERE / swarm), "--quiet", "--json", "-",
                           "--no-report", *words],
                          check=True, capture_output=True, text=True)
    return json.loads(done.stdout)


def main() -> int:
    starling = sys.argv[1] if len(sys.argv) > 1 else "starling"
    secure = run(starling, "secure.yaml")
    plain = run(starling, "swarm.yaml")
    print(f"{'':12}{'plain':>8}{'secure':>8}")
    agree = secure["secure_aggregation"]["missing"] == 0
    for seen, masked in zip(plain["held_out"]["members"], secure["held_out"]["members"]):
        rows = seen["examples"]
        print(f"{seen['name']:12}{seen['right'] / rows:8.1%}{masked['right'] / rows:8.1%}")
        agree = agree and abs(seen["right"] - masked["right"]) <= 1  # rounding may move one row
    print(secure["secure_aggregation"]["protection"])
    return 0 if agree else 1


if __name__ == "__main__":
    sys.exit(main())
