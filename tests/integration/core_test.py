#!/usr/bin/env python3
"""The core without modules, and the example module. Usage: core_test.py SOURCE BUILD"""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import hosts

SOURCE, BUILD = (pathlib.Path(word) for word in sys.argv[1:3])
FULL, CORE = BUILD / "bin/starling", BUILD / "bin/starling-core"
EXTENDED = BUILD / "examples/module/step_limit"
LIMITED = SOURCE / "examples/module/swarm.yaml"


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "plain.yaml").write_text("swarm: {nodes: 4}\nrounds: {max: 4}\n"
                                                "data: {kind: digits, samples: 200}\n")

    def call(self, program, words, status=0):
        done = subprocess.run([program, *words.split()], cwd=self.folder, capture_output=True,
                              text=True, timeout=120, check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, (words, done.stderr))
        return done

    def result(self, program, words):
        return json.loads(self.call(program, f"run {words} --virtual-time --json -").stdout)


class Core(InFolder):
    def test_both_programs_write_the_same_model_and_read_each_others_runs(self):
        self.call(CORE, "config quickstart -o quick.yaml")
        words = "quick.yaml --set rounds.max=2 --set data.samples=500 --report"
        core, full = self.result(CORE, f"{words} core"), self.result(FULL, f"{words} full")
        self.assertEqual(core["trace_hash"], full["trace_hash"])
        self.assertEqual(*((self.folder / run / "model.safetensors").read_bytes()
                           for run in ("core", "full")))
        for drawer, verifier in (CORE, FULL), (FULL, CORE):
            for run in "core", "full":
                self.call(drawer, f"report {run}")
                self.call(verifier, f"verify {run}")

    def test_each_resumes_the_others_checkpoint(self):
        whole = self.result(FULL, "plain.yaml")["model_hash"]
        for first, second in (CORE, FULL), (FULL, CORE):
            self.result(first, "plain.yaml --set rounds.max=2 --set checkpoint.every=2 "
                        f"--set checkpoint.path={first.name}")
            self.assertEqual(self.result(second, f"plain.yaml --resume {first.name}")["model_hash"],
                             whole)

    def test_what_needs_a_module_names_it_and_the_command_that_builds_it(self):
        needs = {
            "--set privacy.epsilon=3": "privacy",
            "--set secure_aggregation.enabled=true": "secure",
            "--set hosts.minimum=2": "network",
            "--set radio.speed=2": "edge",
            "--set objective.kind=function": "workloads",
            "--set strategy.kind=ppo": "workloads",
            "--set strategy.kind=process --set strategy.command=[true]": "workloads",
            "--set strategy.device=opencl": "devices",
            "--set data.kind=csv --set data.path=a.csv": "datasets",
            "--set model.kind=cnn-small": "networks",
            "--set program.file=a.onnx": "programs",
            "--start-from earlier": "inference",
            "--metrics 127.0.0.1:0": "metrics",
            "--page 127.0.0.1:0": "tools",
        }
        commands = {f"run plain.yaml {words}": module for words, module in needs.items()}
        for words, module in {**commands, "serve": "jobs", "node a --as b": "tools"}.items():
            with self.subTest(words):
                self.assertRegex(self.call(CORE, words, 2).stderr,
                                 f"the module '{module}' .*\nhint: .*deploy/build.sh")

    def test_a_program_on_the_core_library_needs_no_library_of_a_module(self):
        self.call(BUILD / "examples/hello_core", "")
        linked = subprocess.check_output(["ldd", BUILD / "examples/hello_core"], text=True)
        self.assertIn("libcaf_core", linked)
        self.assertNotRegex(linked, "upnp|jpeg|libzip|sqlite|caf_io")


class OwnModule(InFolder):
    def setUp(self):
        super().setUp()
        (self.folder / "on.yaml").write_text(LIMITED.read_text())

    def test_the_key_controls_the_stage_and_the_metric_counts(self):
        limited, off, loose, frozen = (
            self.result(EXTENDED, f"on.yaml --set step_limit.{setting}")
            for setting in ("enabled=true", "enabled=false", "max=100", "max=0"))
        self.assertNotEqual(limited["model_hash"], off["model_hash"])
        self.assertGreater(limited["metrics"]["limited_values"], 0)
        self.assertEqual(loose["model_hash"], off["model_hash"])
        self.assertEqual(loose["metrics"]["limited_values"], 0)
        self.assertAlmostEqual(frozen["loss"], frozen["per_round"][0]["loss"], places=5)

    def test_its_keys_are_checked_and_explained(self):
        for setting, says in ("max=-1", "out of range"), ("mux=1", "did you mean step_limit.max"):
            self.assertIn(says,
                          self.call(EXTENDED, f"run on.yaml --set step_limit.{setting}", 2).stderr)
        self.assertIn("step_limit.enabled",
                      self.call(EXTENDED, "run plain.yaml --set step_limit.max=1", 2).stderr)
        self.call(EXTENDED, "run plain.yaml --set step_limit.max=1 --set step_limit.enabled=false")
        self.assertIn("The largest change.", self.call(EXTENDED, "config --reference").stdout)

    def test_a_resume_needs_the_same_settings(self):
        self.result(EXTENDED, "on.yaml --set rounds.max=2 --set checkpoint.every=2 "
                    "--set checkpoint.path=saved")
        self.assertEqual(self.result(EXTENDED, "on.yaml --resume saved")["model_hash"],
                         self.result(EXTENDED, "on.yaml")["model_hash"])
        changed = self.call(EXTENDED, "run on.yaml --resume saved --set step_limit.max=1", 2)
        self.assertIn("step_limit.max", changed.stderr)

    def test_hosts_need_the_same_settings(self):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(2)]
        fleet = hosts.Fleet(str(EXTENDED), self.folder, addresses)
        self.addCleanup(fleet.close)
        fleet.write(LIMITED.read_text() + "hosts:\n")
        fleet.start()
        self.assertEqual(set(fleet.wait().values()), {0}, fleet.log("a"))
        self.assertEqual(fleet.result("b")["model_hash"],
                         self.result(EXTENDED, "on.yaml")["model_hash"])
        fleet.start("a")
        fleet.start("b", more=["--set", "step_limit.max=1"])
        self.assertTrue(fleet.wait_for_line("a", lambda line: "step_limit.max" in line))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
