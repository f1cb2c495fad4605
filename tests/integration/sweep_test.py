#!/usr/bin/env python3
"""`starling sweep`: a run for each combination, side by side, and which of them is best.

Usage: sweep_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: "<b>digits</b>", nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 4, deadline: 0s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 600, side: 8}
checkpoint: {every: 2, path: state}
"""


class Sweep(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-sweep-test-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        (self.folder / "swarm.yaml").write_text(SWARM, encoding="utf-8")

    def start(self, *words):
        return subprocess.Popen([self.starling, "sweep", "swarm.yaml", *words], text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, cwd=self.folder,
                                env=hosts.clean_environment())

    def call(self, *words, status=0):
        process = self.start(*words)
        out, err = process.communicate(timeout=hosts.SECONDS_MAX)
        self.assertEqual(process.returncode, status, out + err)
        return out if status == 0 else err

    def rows(self):
        with open(self.folder / "out" / "sweep.csv", encoding="utf-8", newline="") as file:
            return list(csv.DictReader(file))

    def test_each_combination_runs_and_the_best_is_first(self):
        said = self.call("--over", "strategy.learning_rate=0.001,0.3", "--over",
                         "strategy.local_steps=1,5", "--report", "out", "--virtual-time")
        head, *table = said.split("\n")[:5]
        self.assertEqual(head.split(), ["learning_rate", "local_steps", "loss", "accuracy",
                                        "rounds", "time"])
        self.assertEqual([line.split()[:2] for line in table][0], ["0.3", "5"])
        self.assertEqual([line.split()[:2] for line in table][3], ["0.001", "1"])
        rows = self.rows()
        losses = [float(row["loss"]) for row in rows]
        self.assertEqual(losses, sorted(losses))
        for row in rows:  # each is what `run` gives by itself
            run = json.loads((self.folder / "out" / row["folder"] / "run.json").read_text("utf-8"))
            alone = subprocess.run(
                [self.starling, "run", "swarm.yaml", "--quiet", "--json", "-", "--virtual-time",
                 *(word for key in ("strategy.learning_rate", "strategy.local_steps")
                   for word in ("--set", f"{key}={row[key]}"))],
                cwd=self.folder, check=True, capture_output=True, env=hosts.clean_environment())
            self.assertEqual(run["model_hash"], json.loads(alone.stdout)["model_hash"])
            self.assertTrue((self.folder / "out" / row["folder"] / "checkpoint").exists())
        page = (self.folder / "out" / "sweep.html").read_text("utf-8")
        self.assertIn("Loss by learning_rate", page)
        self.assertNotIn("<b>digits", page)

    def test_without_a_folder_nothing_is_left_behind(self):
        before = sorted(pathlib.Path(tempfile.gettempdir()).glob("starling-sweep-??????"))
        self.call("--over", "swarm.seed=1,2", "--set", "checkpoint.every=0", "--set",
                  "checkpoint.path=")
        after = sorted(pathlib.Path(tempfile.gettempdir()).glob("starling-sweep-??????"))
        self.assertEqual(before, after)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["swarm.yaml"])

    def test_ctrl_c_ends_it_with_what_there_is(self):
        process = self.start("--over", "rounds.max=2,1000000,1000001", "--jobs", "1", "--set",
                             "faults.work=20ms", "--report", "out")
        self.assertIn("run 1/3  max=2  loss", process.stderr.readline())
        begun = self.folder / "out" / "2" / "checkpoint"
        wait = ["sh", "-c", 'until [ -e "$0" ]; do :; done', begun]
        subprocess.run(wait, check=True, timeout=hosts.SECONDS_MAX)
        process.send_signal(signal.SIGINT)
        out, err = process.communicate(timeout=hosts.SECONDS_MAX)
        self.assertEqual(process.returncode, 1, out + err)
        ended = {row["rounds.max"]: row["stopped_by"] for row in self.rows()}
        self.assertEqual(ended, {"2": "rounds_done", "1000000": "interrupted", "1000001": ""})
        self.assertIn("did not run", out)

    def test_what_cannot_be_is_refused_before_anything_runs(self):
        for over, says in (("strategy.lerning_rate=1,2", "did you mean strategy.learning_rate"),
                           ("strategy.learning_rate=0.1,fast", "not a number"),
                           ("strategy.learning_rate", "names no values"),
                           ("strategy.learning_rate=0.1,", "a value is empty"),
                           ("swarm.seed=" + ",".join(map(str, range(1001))), "more than 1000")):
            with self.subTest(over[:40]):
                self.assertIn(says, self.call("--over", over, "--report", "out", status=2))
                self.assertFalse((self.folder / "out").exists())


if __name__ == "__main__":
    Sweep.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
