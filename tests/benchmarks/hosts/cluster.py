#!/usr/bin/env python3
"""The time to the first round under `starling up --on`, and a round beside hosts started by hand.

Usage: tests/integration/clusters/engines.py ENGINE [TOOLS] cluster.py STARLING ENGINE [FLAG...]
The flags go to `up`.
The hosts by hand run in the nodes' network namespaces, with the same swarm file, TLS and metrics.
"""
import datetime
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile

SWARM = """swarm: {nodes: 3}
topology: {kind: star}
rounds: {max: %d}
model: {kind: mlp, layers: [784, %d, 10]}
strategy: {kind: sgd, local_steps: 10}
data: {kind: digits, samples: 600}
"""
REPEATS = 5


def call(folder, *words):
    subprocess.run(words, cwd=folder, check=True, capture_output=True)


def up(folder, starling, engine, swarm, *flags):
    (folder / "swarm.yaml").write_text(swarm)
    spread = ["--sbatch=--nodes=3"] if engine == "slurm" else []
    call(folder, starling, "up", "swarm.yaml", "--on", engine, "--hosts=3", "--yes", "--report=run",
         *spread, *flags, *sys.argv[3:])


def detached(folder, starling, swarm):
    """Following a run calls `kubectl` every second at first, on the cores that the pods use."""
    up(folder, starling, "kubernetes", swarm, "--detach")
    call(folder, "kubectl", "wait", "--for=condition=complete", "--timeout=5m", "jobs", "--all")
    call(folder, starling, "attach", "run")
    return round_time(folder / "run")


def time_to_first_round(folder):
    """A host's first line is that of its metrics, which it opens before anything else."""
    logs = [[json.loads(line) for line in log.read_text().splitlines() if line.startswith("{")]
            for log in sorted(folder.glob("run.cluster/hosts/*/node.log"))]
    closed = next(line for line in logs[0] if line["message"].startswith("round 1/"))
    last_start = max(log[0]["time"] for log in logs)
    began, ended = map(datetime.datetime.fromisoformat, (last_start, closed["time"]))
    return (ended - began).total_seconds()


def round_time(report):
    rounds = json.loads((report / "run.json").read_text())["per_round"][10:]
    return statistics.fmean(one["seconds"] for one in rounds)


def by_hand(folder, starling, swarm):
    (folder / "listed.yaml").write_text(swarm + "hosts:\n  list:\n" + "".join(
        f"    - {{name: host{n}, address: '10.77.0.{n}:7600', nodes: 1}}\n" for n in (1, 2, 3)))
    call(folder, starling, "provision", "listed.yaml")
    hosts = [subprocess.Popen(
        ["nsenter", f"--net=/run/netns/n{n}", "env", f"STARLING={starling}",
         f"hosts/host{n}/start.sh", "--metrics=0.0.0.0:9464", "--log=json"],
        cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for n in (1, 2, 3)]
    assert [host.wait() for host in hosts] == [0, 0, 0]
    return round_time(folder / "hosts/host1/report")


def summary(figures, unit, factor=1):
    low, middle, high = (factor * pick(figures) for pick in (min, statistics.median, max))
    return f"{middle:.2f} {unit} ({low:.2f} to {high:.2f})"


def main(starling, engine):
    firsts, launched, manual, alone = [], [], [], []
    for _ in range(REPEATS):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            up(folder, starling, engine, SWARM % (2, 8))
            firsts.append(time_to_first_round(folder))
            up(folder, starling, engine, SWARM % (300, 64))
            launched.append(round_time(folder / "run"))
            manual.append(by_hand(folder, starling, SWARM % (300, 64)))
            if engine == "kubernetes":
                alone.append(detached(folder, starling, SWARM % (300, 64)))
    print("from the last host's start to the end of round 1:", summary(firsts, "s"))
    print("a round under up:", summary(launched, "ms", 1000))
    print("a round by hand: ", summary(manual, "ms", 1000))
    print(f"ratio of the medians: {statistics.median(launched) / statistics.median(manual):.2f}")
    if alone:
        print("a round, detached:", summary(alone, "ms", 1000))
        print(f"ratio of the medians: {statistics.median(alone) / statistics.median(manual):.2f}")


if __name__ == "__main__":
    main(str(pathlib.Path(sys.argv[1]).resolve()), sys.argv[2])
