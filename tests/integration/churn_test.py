#!/usr/bin/env python3
"""Ten hosts of which one is killed or started every 0.5 to 2 s, beside ten that are left alone.

Usage: churn_test.py STARLING [SECONDS [MNIST_FOLDER]]
At most three are away at once; the first host stays, and is watched. Prints the figures as JSON,
and fails where the swarm stops, nobody comes back, or it learns less.
"""
import contextlib
import json
import os
import random
import signal
import statistics
import sys
import tempfile
import threading
import time

import hosts

SWARM = """\
swarm: {name: churn, nodes: 10, seed: 7}
topology: {kind: mesh}
rounds: {max: 1000000, quorum: 0.7, deadline: 1s}
model: {kind: mlp, layers: [784, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.05, batch: 10, local_steps: 20}
data: DATA
faults: {work: 500ms}
evaluation: {every: 20}
hosts:
"""
AWAY_MAX = 3


class Watch(threading.Thread):
    """When the first host closes rounds, and how long others take to close one of the present."""

    def __init__(self, fleet: hosts.Fleet) -> None:
        super().__init__(daemon=True)
        self.fleet, self.over = fleet, threading.Event()
        self.closed: dict[int, float] = {}
        self.coming: dict[str, float] = {}
        self.returns: list[float] = []

    def run(self) -> None:
        with open(self.fleet.folder / "a.log", encoding="utf-8") as log:
            while not self.over.wait(0.05):
                now = time.monotonic()
                for line in log:
                    if line.startswith("round "):
                        self.closed[int(line.split()[1].split("/")[0])] = now
                for name, since in list(self.coming.items()):
                    if self.fleet.rounds(name) >= max(self.closed):
                        self.returns.append(now - since)
                        del self.coming[name]


def disturb(watch: Watch, seconds: float) -> None:
    draw, fleet = random.Random(7), watch.fleet
    dead: list[str] = []
    until = time.monotonic() + seconds
    while not watch.over.wait(draw.uniform(0.5, 2)) and time.monotonic() < until:
        away = [*dead, *list(watch.coming)]
        if dead and (len(away) == AWAY_MAX or draw.random() < 0.5):
            name = dead.pop(draw.randrange(len(dead)))
            (fleet.folder / f"{name}.log").unlink()
            fleet.start(name)
            watch.coming[name] = time.monotonic()
        elif len(away) < AWAY_MAX:
            dead.append(draw.choice([name for name in fleet.names[1:] if name not in away]))
            fleet.kill(dead[-1])


def ended(watch: Watch, begun: float, over: float) -> dict[str, float]:
    watch.over.set()
    watch.join()
    assert watch.fleet.running["a"].poll() is None, watch.fleet.log("a")[-2000:]
    watch.fleet.signal("a", signal.SIGTERM)
    watch.fleet.wait("a")
    result = watch.fleet.result("a")
    times = [begun, *(at for at in watch.closed.values() if begun < at < over), over]
    waits = [*watch.returns, *(over - since for since in watch.coming.values())]
    return {"rounds": len(set(times)) - 2, "accuracy": result["accuracy"],
            "proposals_a_round": statistics.mean(one["accepted"] for one in result["per_round"]),
            "gap_seconds_max": max(b - a for a, b in zip(times, times[1:])),
            "returns": len(watch.returns), "return_seconds_max": max(waits, default=0)}


def main(starling: str, seconds: str = "180", mnist: str = "") -> None:
    data = {"kind": "idx", "path": os.path.abspath(mnist)} if mnist else {"samples": 6000}
    ports = hosts.free_ports(20)
    with contextlib.ExitStack() as stack:
        watches = []
        for own in ports[:10], ports[10:]:
            fleet = hosts.Fleet(os.path.abspath(starling),
                                stack.enter_context(tempfile.TemporaryDirectory()),
                                [f"127.0.0.1:{port}" for port in own], nodes_each=1)
            stack.callback(fleet.close)
            fleet.write(SWARM.replace("DATA", json.dumps(data)))
            fleet.start()
            watches.append(Watch(fleet))
        for watch in watches:
            watch.start()
            assert watch.fleet.wait_for_round("a", 3), watch.fleet.log("a")
        begun = time.monotonic()
        disturb(watches[0], float(seconds))
        over = time.monotonic()
        disturbed, calm = (ended(watch, begun, over) for watch in watches)
    print(json.dumps({"seconds": over - begun, "disturbed": disturbed, "undisturbed": calm}))
    assert disturbed["rounds"] > calm["rounds"] / 2
    assert disturbed["returns"] > 3 * AWAY_MAX
    assert disturbed["accuracy"] > calm["accuracy"] - 0.02


if __name__ == "__main__":
    main(*sys.argv[1:])
