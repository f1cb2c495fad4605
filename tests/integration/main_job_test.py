#!/usr/bin/env python3
"""The main job: three hosts at quorum 0.6 are killed and resumed, and each site's saved model
gives the figure that its run reported. On the hospitals' tables and on MNIST.

Usage: main_job_test.py STARLING SOURCE_FOLDER DATA_FOLDER [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

import hosts
from cli_test import Cli, clean_environment, SECONDS_MAX

SITES = "north", "south", "west"
MNIST = """
swarm: {{name: mnist, nodes: 3, seed: 7}}
topology: {{kind: mesh}}
rounds: {{deadline: 20s}}
model: {{kind: mlp, layers: [784, 64, 10]}}
strategy: {{kind: sgd, learning_rate: 0.1, batch: 32, local_steps: 50}}
data: {{kind: idx, path: "{folder}"}}
hosts:
  list:
    - {{name: north, address: "127.0.0.1:7611", nodes: 1}}
    - {{name: south, address: "127.0.0.1:7612", nodes: 1}}
    - {{name: west, address: "127.0.0.1:7613", nodes: 1}}
"""


class MainJob(Cli):
    def start(self, site, *words):
        host = subprocess.Popen(
            [self.starling, "node", "hosts/swarm.yaml", "--as", site, "--progress=0",
             f"--key=hosts/{site}/node.key", f"--report={site}", "--set=rounds.quorum=0.6",
             "--set=faults.work=20ms", "--set=checkpoint.every=5",
             f"--set=checkpoint.path={self.folder}/{site}.cp", *words],
            cwd=self.folder, env=clean_environment(), text=True, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE)
        self.addCleanup(host.stderr.close)
        self.addCleanup(host.wait)
        self.addCleanup(host.kill)
        return host

    def kill_and_resume(self, swarm, flags_of):
        """Returns each site's run.json."""
        for before, port in zip((7611, 7612, 7613), hosts.free_ports(3)):
            swarm = swarm.replace(f':{before}"', f':{port}"')
        self.call("provision", self.write("swarm.yaml", swarm))
        running = [self.start(site, *flags_of(site), "--set=rounds.max=3000") for site in SITES]
        for host in running:
            rounds = (int(line.split()[1].split("/")[0])
                      for line in host.stderr if line.startswith("round "))
            self.assertTrue(any(number > 20 for number in rounds))
        for host in running:
            host.kill()
            host.wait()

        saved = [json.loads((self.folder / f"{site}.cp").read_bytes().split(b"\n")[2])["round"]
                 for site in SITES]
        last = max(saved) + 40
        running = [self.start(site, *flags_of(site), f"--resume={site}.cp",
                              f"--set=rounds.max={last}") for site in SITES]
        runs = {}
        for site, host, checkpoint in zip(SITES, running, saved):
            log = host.communicate(timeout=SECONDS_MAX)[1]
            self.assertEqual(host.returncode, 0, log)
            runs[site] = json.loads((self.folder / site / "run.json").read_text("utf-8"))
            self.assertEqual(runs[site]["stopped_by"], "rounds_done")
            self.assertGreater(runs[site]["per_round"][0]["round"], checkpoint)
        return runs

    def accuracy(self, *words):
        return json.loads(self.call("evaluate", "--json", *words).stdout)["accuracy"]

    def test_hospitals(self):
        shutil.copytree(pathlib.Path(self.source) / "examples/hospitals", self.folder,
                        dirs_exist_ok=True)
        runs = self.kill_and_resume((self.folder / "swarm.yaml").read_text("utf-8"),
                                    lambda site: [f"--data=data/{site}.csv"])
        for site, run in runs.items():
            evaluated = self.accuracy(site, f"data/{site}.csv", "--held-out")
            print(f"hospitals, {site}: run {run['accuracy']}, evaluate {evaluated}")
            self.assertAlmostEqual(evaluated, run["accuracy"], places=6)  # one is a float32
            self.assertGreater(evaluated, 0.7)  # 0.585 at south without its unit factor

    def test_mnist(self):
        folder = self.data / "mnist"
        if not folder.is_dir():
            self.skipTest("no mnist in STARLING_TEST_DATA")
        runs = self.kill_and_resume(MNIST.format(folder=folder), lambda site: [])
        for site, run in runs.items():
            evaluated = self.accuracy(site, str(folder / "t10k-images-idx3-ubyte.gz"),
                                      "--label", str(folder / "t10k-labels-idx1-ubyte.gz"))
            print(f"MNIST, {site}: run {run['accuracy']}, evaluate {evaluated}")
            self.assertAlmostEqual(evaluated, run["accuracy"], places=6)
            self.assertGreater(evaluated, 0.9)


if __name__ == "__main__":
    Cli.starling, Cli.source = (str(pathlib.Path(one).resolve()) for one in sys.argv[1:3])
    MainJob.data = pathlib.Path(os.environ.get("STARLING_TEST_DATA") or sys.argv[3]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[4:]])
