#!/usr/bin/env python3
"""A program of one's own does all that `starling` does, with a model and a rule of its own.

Usage: own_program_test.py PROGRAM SWARM_FILE [UNITTEST OPTION]…
"""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import hosts


class OwnProgram(unittest.TestCase):
    program = swarm = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-own-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.text = pathlib.Path(self.swarm).read_text(encoding="utf-8")

    def call(self, *words, status=0):
        done = subprocess.run([self.program, *words], cwd=self.folder, capture_output=True,
                              text=True, check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def run_swarm(self, *more):
        return json.loads(self.call("run", self.swarm, "--quiet", "--json", "-", *more).stdout)

    def test_in_one_process(self):
        self.assertGreater(self.run_swarm()["accuracy"], 0.6)

    def test_on_virtual_time(self):
        first, second = (self.run_swarm("--virtual-time") for _ in range(2))
        self.assertGreater(first["accuracy"], 0.6)
        self.assertEqual(first["trace_hash"], second["trace_hash"])

    def test_across_processes(self):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(3)]
        fleet = hosts.Fleet(self.program, self.folder, addresses)
        self.addCleanup(fleet.close)
        fleet.write(self.text + "hosts:\n")
        fleet.start()
        ended = fleet.wait()
        self.assertEqual(set(ended.values()), {0}, [fleet.log(name) for name in fleet.names])
        models = {fleet.result(name)["model_hash"] for name in fleet.names}
        self.assertEqual(models, {self.run_swarm()["model_hash"]})

    def test_its_model_predicts_and_is_exported(self):
        rows = "".join(f"{i % 3 * 4 + i % 5 / 5},{i % 7 / 7},{'abc'[i % 3]}\n" for i in range(120))
        (self.folder / "t.csv").write_text("x,y,kind\n" + rows, encoding="utf-8")
        run = self.run_swarm("--set", "data.kind=csv", "--set", f"data.path={self.folder}/t.csv",
                             "--virtual-time", "--report", "out")
        again = self.call("evaluate", "out", "t.csv", "--held-out", "--json")
        self.assertEqual(again.stderr, "")
        self.assertGreater(run["accuracy"], 0.6)
        self.assertAlmostEqual(json.loads(again.stdout)["accuracy"], run["accuracy"], places=6)
        self.call("export", "out", "-o", "typical.onnx")
        own, exported = (self.call("predict", model, "t.csv").stdout.splitlines()
                         for model in ("out", "typical.onnx"))
        self.assertEqual(own, [line.split(",")[0] for line in exported])
        self.assertNotIn(" 0 B", self.call("describe", self.swarm).stdout)

    def test_keys_are_checked(self):
        said = self.call("run", self.swarm, "--set", "model.pull=11", status=2).stderr
        self.assertIn("model.pull: 11 is out of range (accepted: 0 … 10)", said)
        (self.folder / "wrong.yaml").write_text("model: {kind: typical, pul: 1}\n")
        said = self.call("run", "wrong.yaml", status=2).stderr
        self.assertIn("wrong.yaml:1:24: model.pul: unknown key; did you mean model.pull?", said)

    def test_reference(self):
        text = self.call("config", "--reference").stdout
        self.assertIn("| `typical` | a typical example of each class |", text)
        self.assertIn("| `pull` | number | 0 … 10 | `1` | typical | How far one step goes. |", text)
        self.assertIn("| `cautious` | whoever has changed the least |", text)

    def test_checkpoints(self):
        one = ["--set", "checkpoint.every=5", "--set", f"checkpoint.path={self.folder}/state"]
        whole = self.run_swarm(*one)
        self.run_swarm(*one, "--set", "rounds.max=5")
        rest = self.run_swarm("--resume", f"{self.folder}/state")
        self.assertEqual(rest["model_hash"], whole["model_hash"])


if __name__ == "__main__":
    OwnProgram.program, OwnProgram.swarm = map(str, map(pathlib.Path.resolve,
                                                        map(pathlib.Path, sys.argv[1:3])))
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
