#!/usr/bin/env python3
"""An arm64 gateway takes the place of an amd64 one, with its key and its sealed checkpoint.

Usage: arm64_test.py STARLING ROOT   as tests/arm64.sh calls it
"""
import os
import subprocess
import sys
import tempfile

import hosts

SWARM = """\
swarm: {name: mixed, nodes: 4, seed: 7}
topology: {kind: hierarchical, layers: 2, branching: 2}
rounds: {max: 3, deadline: 2min}
model: {kind: mlp, layers: [64, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 50}
data: {kind: digits, side: 8, samples: 2000}
checkpoint: {every: 3, key: sealing.key}
radio: {speed: 100, agents: [{name: leaf, port: native, profile: embedded_alloc, drift: 0}]}
hosts:
"""


def main(starling: str, root: str) -> None:
    libraries = f"{root}/usr/lib/aarch64-linux-gnu"
    emulated = ["qemu-aarch64-static", "-L", root, "-E",
                f"LD_LIBRARY_PATH={libraries}/openblas-pthread:{libraries}",
                f"{root}/build/bin/starling"]
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([starling, "keygen", "--checkpoint", "-o", "sealing.key"], cwd=folder,
                       check=True)
        fleet = hosts.Fleet(starling, folder, [f"127.0.0.1:{n}" for n in hosts.free_ports(2)])
        fleet.roles = {"a": "gateway", "b": "coordinator"}
        fleet.flags = {name: [f"--set=checkpoint.path={name}.state"] for name in "ab"}
        fleet.write(SWARM)
        try:
            fleet.start()
            assert fleet.wait() == {"a": 0, "b": 0}, fleet.log("a") + fleet.log("b")
            before = fleet.result("b")["loss"]
            fleet.write(SWARM.replace("max: 3", "max: 8"))
            fleet.start("b", more=["--resume", "b.state"])
            subprocess.run([*emulated, *fleet.words("a", "--resume", "a.state")[1:]], cwd=folder,
                           check=True, timeout=600)
            assert fleet.wait("b") == {"b": 0}, fleet.log("b")
        finally:
            fleet.close()
        assert fleet.result("a")["agents"]["leaf"]["updates"] == 5
        assert fleet.result("b")["loss"] < before
        print("the arm64 gateway has gone on from round 3 to 8")


if __name__ == "__main__":
    main(*map(os.path.abspath, sys.argv[1:]))
