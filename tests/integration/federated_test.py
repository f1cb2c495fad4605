#!/usr/bin/env python3
"""Federated methods between processes, and what they leave in a run's folder.

Usage: federated_test.py STARLING [UNITTEST OPTION]…
"""
import json
import math
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {nodes: 6, seed: 7}
topology: {kind: star}
rounds: {max: 12, deadline: 20s}
model: {kind: mlp, layers: [auto, 48, auto]}
data: {kind: digits, samples: 1200, side: 14}
aggregation: {rule: trimmed_mean, byzantine: 1}
adversaries: {count: 1, attack: sign_flip, scale: 4}
hosts:
"""
TABLE_SWARM = """\
swarm: {nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 6}
model: {kind: mlp, layers: [3, 16, 2]}
data: {kind: csv, path: table.csv}
strategy: {kind: adam, learning_rate: 0.03, local_steps: 10}
"""


def flags(sets: str) -> list[str]:
    return [word for one in sets.split() for word in ("--set", one)]


def joint(result, key):
    """With personal layers, the loss and the accuracy are those of the nodes' own models."""
    return result.get("metrics", {}).get(f"joint_{key}", result[key])


class Federated(unittest.TestCase):
    starling = ""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(3)]
        self.fleet = hosts.Fleet(self.starling, self.folder, self.addresses)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM)

    def call(self, *words: str) -> str:
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, check=False,
                              capture_output=True, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def read(self, name: str) -> dict:
        return json.loads((self.folder / name).read_text(encoding="utf-8"))

    def apart(self, sets: str) -> dict:
        self.fleet.start(more=flags(sets))
        self.assertEqual(set(self.fleet.wait().values()), {0},
                         [self.fleet.log(name)[-500:] for name in self.fleet.names])
        return self.fleet.result("a")

    def provisioned(self, preset: str, *more: str) -> dict:
        """Runs a preset for three machines on this one; the result of the first."""
        ahead = iter(self.addresses)
        text = re.sub(r"\w+\.example:7600", lambda _: next(ahead), self.call("config", preset))
        (self.folder / "preset.yaml").write_text(text, encoding="utf-8")
        self.call("provision", "preset.yaml", "-o", "hosts")
        for name in ("ant", "bee", "cat"):
            own = self.folder / "hosts" / name
            (own / f"{name}.txt").write_text(f"the {name} sat on the mat. " * 300, encoding="utf-8")
            self.fleet.running[name] = subprocess.Popen(
                [own / "start.sh", "--quiet", *more], stdout=subprocess.DEVNULL,
                env={**hosts.clean_environment(), "STARLING": self.starling})
        self.assertEqual(set(self.fleet.wait().values()), {0})
        return self.read(str(next((self.folder / "hosts/ant").rglob("run.json"))))

    def test_three_hosts_end_with_the_model_of_one_process(self) -> None:
        for sets in ("server.kind=yogi strategy.kind=scaffold aggregation.by_loss.drop=1",
                     "server.kind=nesterov topology.kind=mesh strategy.kind=feddyn",
                     "strategy.kind=fednova strategy.personal=[layers.1]",
                     "strategy.ditto=1 strategy.local_steps_max=20 rounds.sample=0.7",
                     "exchange.fragments=3 exchange.overlap=true topology.kind=mesh",
                     "exchange.fragments=2 exchange.compression=top_k:0.5+int4",
                     "exchange.compression=fp16 hosts.compression=zstd"):
            with self.subTest(sets):
                self.call("run", "swarm.yaml", "--quiet", "--json", "one.json", *flags(sets))
                self.assertEqual(self.apart(sets)["model_hash"],
                                 self.read("one.json")["model_hash"])

    def test_a_run_reports_the_figures_of_its_saved_model(self) -> None:
        rows = [[math.sin(i * k) for k in (1, 2.3, 3.7)] for i in range(600)]
        (self.folder / "table.csv").write_text(
            "x,y,z,label\n" + "".join(f"{x},{y},{z},{int(x + y > z + 0.5)}\n" for x, y, z in rows),
            encoding="utf-8")
        (self.folder / "table.yaml").write_text(TABLE_SWARM, encoding="utf-8")
        for number, sets in enumerate(("strategy.personal=[bias] server.kind=adam",
                                       "exchange.overlap=true server.kind=adam",
                                       "exchange.fragments=4 swarm.nodes=1")):
            with self.subTest(sets):
                out = f"out{number}"
                self.call("run", "table.yaml", "--virtual-time", "--report", out, *flags(sets))
                reported = self.read(f"{out}/run.json")
                saved = json.loads(self.call("evaluate", f"{out}/model.safetensors", "table.csv",
                                             "--held-out", "--json"))
                self.assertAlmostEqual(joint(reported, "accuracy"), saved["accuracy"], places=6)

    def test_every_host_reports_the_figures_of_the_global_model(self) -> None:
        self.fleet.nodes_each = 1
        self.fleet.write(SWARM)
        for sets in ("exchange.fragments=4 topology.kind=mesh", "exchange.fragments=4",
                     "strategy.personal=[bias]"):
            with self.subTest(sets):
                sets += " swarm.nodes=3 adversaries.count=0 rounds.max=6"
                self.call("run", "swarm.yaml", "--quiet", "--json", "one.json", *flags(sets))
                self.apart(sets)
                for key in "model_hash", "accuracy", "loss":
                    self.assertEqual(
                        [joint(self.fleet.result(name), key) for name in self.fleet.names],
                        3 * [joint(self.read("one.json"), key)])

    def test_fedbuff_learns_between_hosts(self) -> None:
        result = self.apart("rounds.mode=asynchronous rounds.fedbuff=true rounds.buffer=5 "
                            "rounds.max=400 faults.work=20ms evaluation.every=50 "
                            "exchange.compression=int8 hosts.compression=int8")
        self.assertGreater(result["accuracy"], 0.7)

    def test_the_preset_diloco_learns_beside_its_liars(self) -> None:
        self.assertGreater(self.provisioned("diloco")["accuracy"], 0.9)

    def test_the_preset_distributed_learns_from_a_text_at_each_host(self) -> None:
        result = self.provisioned("distributed", *flags(
            "model.kind=transformer-tiny rounds.max=2 strategy.local_steps=10 data.length=16 "
            "strategy.warmup_rounds=0"))
        self.assertLess(result["loss"], 3)  # guessing: 5.5
        own, = (one for one in result["held_out"]["members"] if one["name"] == "ant")
        self.assertEqual(own["examples"], result["held_out"]["examples"])
        self.assertAlmostEqual(own["right"] / own["examples"], result["accuracy"], places=6)

    def test_personal_models_are_left_to_be_asked(self) -> None:
        self.call("run", "swarm.yaml", "--report", "out", *flags("strategy.personal=[layers.1]"))
        self.assertEqual([one["node"] for one in self.read("out/run.json")["personal"]],
                         [0, 1, 2, 3, 4, 5])
        self.assertIn("layers.1.bias", self.call("describe", "out/personal-3.safetensors"))
        page = (self.folder / "out/report.html").read_text(encoding="utf-8")
        self.call("report", "out")
        for text in page, (self.folder / "out/report.html").read_text(encoding="utf-8"):
            self.assertIn("Accuracy of personal models", text)


if __name__ == "__main__":
    Federated.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
