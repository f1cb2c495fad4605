#!/usr/bin/env python3
"""The real program on OpenCL. Usage: device_test.py STARLING"""
import json
import pathlib
import re
import signal
import sys
import unittest
import urllib.request

import numpy as np

sys.path.append(str(pathlib.Path(__file__).resolve().parent / "serve"))
import standing  # noqa: E402
from standing import ROOT, hosts, until  # noqa: E402

SWARM = """swarm: {nodes: 6, seed: 7}
data: {kind: digits, samples: 800, side: 8}
model: {kind: mlp, layers: [64, 16, 10]}
strategy: {kind: adam, learning_rate: 0.01, batch: 8, local_steps: 3}
rounds: {max: 12}
topology: {kind: star}
"""
OPENCL = "strategy.device=opencl"


class Device(standing.Standing):
    def setUp(self):
        super().setUp()
        (self.folder / "swarm.yaml").write_text(SWARM)

    @staticmethod
    def words(*settings, command="run"):
        return ["starling", command, "swarm.yaml", *(f"--set={one}" for one in settings)]

    def result(self, *settings, **environment):
        return json.loads(self.call(*self.words(*settings), "--json=-", **environment))

    def rejection(self, *settings, command="run", **environment):
        self.call(*self.words(*settings, command=command), status=2, **environment)
        self.assertNotIn("round 1/", self.said)
        return self.said

    def fleet(self, kind):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)], nodes_each=3)
        self.addCleanup(fleet.close)
        fleet.write(SWARM.replace("star", kind) + "hosts:\n  start_within: 60s\n")
        return fleet

    def test_a_run_names_its_device_and_learns_as_on_the_processor(self):
        expected = self.result("rounds.max=40")
        found = self.result("strategy.device=opencl:0", "rounds.max=40")
        self.assertRegex(self.said, "the nodes train on .*OpenCL")
        self.assertAlmostEqual(found["loss"], expected["loss"], delta=0.01)
        self.assertGreater(found["accuracy"], 0.3)

    def test_member_privacy_works(self):
        private = ("privacy.epsilon=8", "privacy.unit=member", "privacy.danger_seeded_noise=true",
                   "privacy.public_test_set=true", "rounds.max=3")
        self.assertAlmostEqual(self.result(OPENCL, *private)["loss"], self.result(*private)["loss"],
                               delta=0.01)

    def test_a_stopped_run_continues_with_the_same_bits(self):
        slow = OPENCL, "rounds.max=40", "faults.work=50ms"
        unbroken = self.result(*slow)
        run = self.start(*self.words(*slow), "--progress=0")
        self.says(run, r"round +3/")
        run.send_signal(signal.SIGINT)
        run.wait(60)
        resumed = self.result(*slow)
        self.assertRegex(self.said, "continu|resum")
        self.assertEqual(resumed["model_hash"], unbroken["model_hash"])

    def test_a_failed_device_leaves_no_model_and_a_checkpoint_that_continues(self):
        unbroken = self.result(OPENCL, "rounds.max=200")
        words = [*self.words(OPENCL, "rounds.max=200", "checkpoint.every=2",
                             "checkpoint.path=saved"), "--report=failed", "--json=-"]
        self.call(*words, status=1, STARLING_FAIL_ACTOR="device:40")
        self.assertIn("a planted fault (in its device actor)", self.said)
        self.assertFalse((self.folder / "failed/model.safetensors").exists())
        resumed = json.loads(self.call(*words))
        self.assertRegex(self.said, "continu|resum")
        self.assertEqual(resumed["model_hash"], unbroken["model_hash"])

    def test_hosts_with_and_without_a_device_end_with_one_model(self):
        expected = self.result()
        for kind, with_device in ("star", "a"), ("star", "b"), ("mesh", "b"), ("gossip", "a"):
            with self.subTest(kind=kind, with_device=with_device):
                self.folder /= kind + with_device
                self.folder.mkdir()
                fleet = self.fleet(kind)
                fleet.flags[with_device] = [f"--set={OPENCL}"]
                fleet.start()
                self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a") + fleet.log("b"))
                self.assertIn("the nodes train on", fleet.log(with_device))
                self.assertEqual(fleet.result("a")["model_hash"], fleet.result("b")["model_hash"])
                if kind == "star":
                    self.assertAlmostEqual(fleet.result("b")["loss"], expected["loss"], delta=0.01)

    def test_a_host_whose_device_fails_returns_after_a_restart(self):
        fleet = self.fleet("star")
        for name in fleet.names:
            fleet.flags[name] = ["--set=rounds.max=100", "--set=faults.work=20ms",
                                 f"--report={name}"]
        fleet.flags["b"].append(f"--set={OPENCL}")
        fleet.inside = lambda host: ["env", "STARLING_FAIL_ACTOR=device:40"] if host == 1 else []
        fleet.start()
        self.assertEqual(fleet.wait("b"), {"b": 1}, fleet.log("b"))
        self.assertFalse((self.folder / "b/model.safetensors").exists())
        fleet.inside = lambda host: []
        fleet.start("b")
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a") + fleet.log("b"))
        self.assertEqual(fleet.result("a")["model_hash"], fleet.result("b")["model_hash"])

    def test_the_metrics_show_large_batches_and_no_downloads(self):
        run = self.start(*self.words(OPENCL, "rounds.max=1000000"), "--no-report",
                         "--metrics=127.0.0.1:0")
        url = "http://127.0.0.1:%s/metrics" % self.says(run, r"metrics on port (\d+)\n")[1]

        def after(batches):
            with urllib.request.urlopen(url) as page:
                found = re.findall(r"^(starling_device_\w+) (\S+)", page.read().decode(), re.M)
            all_shown = {name: float(value) for name, value in found}
            return all_shown.get("starling_device_batches_total", 0) >= batches and all_shown

        first = until(lambda: after(2))
        later = until(lambda: after(first["starling_device_batches_total"] + 50))
        self.assertEqual(later["starling_device_batch_size"], 6)
        for name in "downloaded_tensors_total", "memory_limit_bytes":
            self.assertEqual(later[f"starling_device_{name}"], first[f"starling_device_{name}"])
        for name in "launches_total", "requests_total", "downloaded_bytes_total":
            self.assertGreater(later[f"starling_device_{name}"], first[f"starling_device_{name}"])
        reference = (ROOT / "docs/reference/metrics.md").read_text()
        self.assertCountEqual(later, re.findall(r"`(starling_device_\w+)`", reference))

    def test_describe_needs_no_device(self):
        words = self.words("strategy.device=cuda:7", command="describe")
        self.assertIn("on the device", self.call(*words))
        device = json.loads(self.call(*words, "--json"))["memory"]["device"]
        self.assertGreater(device["at_least"], 6 * 3 * 4 * 1210)  # updates and two moments
        self.assertGreater(device["peak"], device["at_least"])

    def test_what_cannot_run_there_is_named_before_round_1(self):
        self.assertIn("has no device 200", self.rejection("strategy.device=opencl:200"))
        self.assertRegex(self.rejection("strategy.device=cuda:200"), "CUDA|libcuda")
        self.assertIn("OpenCL knows no device",
                      self.rejection(OPENCL, OCL_ICD_VENDORS=str(self.folder)))
        self.assertIn("privacy.epsilon for rows", self.rejection(OPENCL, "privacy.epsilon=3"))
        self.assertIn("objective.kind", self.rejection(OPENCL, "objective.kind=function"))
        (self.folder / "swarm.yaml").write_text(SWARM.replace(
            "kind: mlp, layers: [64, 16, 10]",
            "kind: network, stack: [graph_attention 8, graph_pool, dense auto]").replace(
            "kind: digits, samples: 800, side: 8", "kind: npz, path: graphs.npz, scale: none"))
        np.savez(self.folder / "graphs.npz", x=np.ones((100, 3, 5), "f"), y=np.arange(100) % 2)
        for command in "run", "describe":
            self.assertIn("a device cannot compute", self.rejection(OPENCL, command=command))


class SavedModels(standing.Standing):
    def train(self, data, model, rounds=10):
        (self.folder / "swarm.yaml").write_text(
            f"swarm: {{nodes: 2, seed: 7}}\ndata: {{{data}}}\nmodel: {{{model}}}\n"
            f"strategy: {{kind: adam, learning_rate: 0.03}}\nrounds: {{max: {rounds}}}\n")
        self.call("starling", "run", "swarm.yaml", "--report=out", "--virtual-time")

    def train_on_table(self):
        rows = np.random.default_rng(1).normal(50, 10, size=(700, 3))
        (self.folder / "t.csv").write_text("a,b,c,y\n" + "".join(
            f"{a:.3f},{b:.3f},{c:.3f},{'up' if a > b else 'down'}\n" for a, b, c in rows))
        self.train("kind: csv, path: t.csv, label: y", "kind: mlp, layers: [3, 16, 2]")

    def on_both(self, *words):
        """The output on the processor, and on the device."""
        expected = self.call("starling", *words)
        self.assertNotIn("the model computes on", self.said)
        found = self.call("starling", *words, "--device=opencl")
        self.assertRegex(self.said, "the model computes on .*OpenCL")
        return expected, found

    def rejection(self, *words, **environment):
        self.assertEqual(self.call("starling", *words, status=2, **environment), "")
        return self.said

    def test_a_perceptron_predicts_and_scores_a_table_as_on_the_processor(self):
        self.train_on_table()
        expected, found = (json.loads(one)["rows"]
                           for one in self.on_both("predict", "out", "t.csv", "--json"))
        self.assertEqual(len(found), 700)
        self.assertEqual(*([row["predicted"] for row in rows] for rows in (found, expected)))
        np.testing.assert_allclose(
            *([row["probabilities"] for row in rows] for rows in (found, expected)), atol=1e-4)
        expected, found = map(json.loads, self.on_both("evaluate", "out", "t.csv", "--json"))
        self.assertEqual(found["accuracy"], expected["accuracy"])
        self.assertGreater(found["accuracy"], 0.7)

    def test_a_transformer_writes_the_processor_s_text_within_and_beyond_its_context(self):
        (self.folder / "book.txt").write_text("the cat sat on the mat. " * 100)
        self.train("kind: text, path: book.txt, length: 8",
                   "kind: network, stack: [tied 16, residual, attention 2, end, end]", rounds=30)
        for how in "--temperature=0", "--seed=3":
            expected, found = self.on_both("generate", "out", "--prompt=the ", "--tokens=30", how)
            self.assertEqual(found, expected)
            self.assertGreater(len(set(found)), 5)

    def test_a_wrong_or_missing_device_is_named_before_any_output(self):
        self.train_on_table()
        for words in (("predict", "out", "t.csv"), ("evaluate", "out", "t.csv"),
                      ("generate", "out", "--prompt=a")):
            self.assertIn("accepted: cpu", self.rejection(*words, "--device=gpu"))
            self.assertIn("names no device", self.rejection(*words, "--device=cpu:1"))
            self.assertIn("has no device 200", self.rejection(*words, "--device=opencl:200"))
            self.assertRegex(self.rejection(*words, "--device=cuda:200"), "CUDA|libcuda")
            self.assertIn("OpenCL knows no device", self.rejection(
                *words, "--device=opencl", OCL_ICD_VENDORS=str(self.folder)))
        self.assertIn("cannot compute a policy",
                      self.rejection("evaluate", "out", "swarm.yaml", "--device=opencl"))

    def test_a_layer_that_a_device_cannot_compute_is_named(self):
        np.savez(self.folder / "graphs.npz", x=np.ones((100, 3, 5), "f"), y=np.arange(100) % 2)
        self.train("kind: npz, path: graphs.npz, scale: none",
                   "kind: network, stack: [graph_attention 8, graph_pool, dense auto]", rounds=1)
        self.assertIn("--device: a device cannot compute",
                      self.rejection("predict", "out", "graphs.npz", "--device=opencl"))


if __name__ == "__main__":
    standing.Standing.starling = str(pathlib.Path(sys.argv[1]).resolve())
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
