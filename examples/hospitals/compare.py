#!/usr/bin/env python3
"""What each hospital gains from the others: its own model beside the joint one, on the rows that it
held out. Both hold out the same rows. One split has too few to tell, so this is the mean of 20.

Usage: compare.py [STARLING]            (default: starling, from the PATH)
"""
import json
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).parent


def accuracies(starling: str, *words: str) -> dict[str, float]:
    """By hospital: the share of its held-out rows that the model gets right."""
    done = subprocess.run([starling, "run", str(HERE / "swarm.yaml"), "--quiet", "--json", "-",
                           "--no-report", *words], check=True, capture_output=True, text=True)
    members = json.loads(done.stdout)["held_out"]["members"]
    return {m["name"]: m["right"] / m["examples"] for m in members}


def mean_accuracies(starling: str, *words: str) -> dict[str, float]:
    splits = [accuracies(starling, "--set", f"swarm.seed={seed}", *words) for seed in range(1, 21)]
    return {name: sum(one[name] for one in splits) / len(splits) for name in splits[0]}


def main() -> int:
    starling = sys.argv[1] if len(sys.argv) > 1 else "starling"
    joint = mean_accuracies(starling)
    print(f"{'':12}{'alone':>8}{'together':>10}")
    worse = 0
    for name, together in joint.items():
        host = f'[{{name: {name}, address: "127.0.0.1:7610", nodes: 1}}]'
        alone = mean_accuracies(starling, "--set=swarm.nodes=1", f"--set=hosts.list={host}")[name]
        print(f"{name:12}{alone:8.1%}{together:10.1%}")
        worse += together < alone
    return worse


if __name__ == "__main__":
    sys.exit(main())
