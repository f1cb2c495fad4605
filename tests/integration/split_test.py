#!/usr/bin/env python3
"""A model that is split over host processes, and the checkpoints of a large one.

Usage: split_test.py STARLING SOURCE [UNITTEST OPTION]…
"""
import json
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import hosts

SWARM = """swarm: {nodes: %d}
split: {parts: %d}
rounds: {max: %d}
model: {kind: pretrained, folder: gpt2}
strategy: {kind: adamw, learning_rate: 0.003, batch: 7, micro_batches: 4, local_steps: 2}
data: {kind: text, path: text.txt, length: 8}
faults: {work: 40ms}
"""
LARGE = """swarm: {nodes: 1}
topology: {kind: mesh}
rounds: {max: 2}
model: {kind: mlp, layers: [784, 2048, 10]}
strategy: {kind: adamw, local_steps: 1}
data: {samples: 100}
checkpoint: {every: 1, path: checkpoint}
"""


class Split(unittest.TestCase):
    starling = source = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(self.source / "tests/conformance/gpt2/model", self.folder / "gpt2")
        shutil.copy(self.source / "examples/gpt2/texts/bee.txt", self.folder / "text.txt")

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, timeout=120, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr if status else done.stdout

    def run_here(self, *words):
        return json.loads(self.call("run", "swarm.yaml", "--json=-", "--virtual-time", *words))

    def fleet(self, nodes, parts, rounds):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(nodes)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        fleet.write(SWARM % (nodes, parts, rounds) + "hosts:\n")
        for name in fleet.names:
            fleet.flags[name] = ["--report", name, "--set=checkpoint.every=3",
                                 f"--set=checkpoint.path={name}.checkpoint"]
        return fleet

    def finish(self, fleet, *names, status=0):
        for name, ended in fleet.wait(*names).items():
            self.assertEqual(ended, status, fleet.log(name)[-3000:])

    def test_each_host_is_killed_once_and_the_export_has_the_undisturbed_bits(self):
        fleet = self.fleet(3, 3, 60)
        calm = self.run_here("--report=whole")
        port, = hosts.free_ports(1)
        fleet.flags["b"] += [f"--metrics=127.0.0.1:{port}", "--data=nowhere.txt"]
        fleet.start()
        for number, name in enumerate(fleet.names):
            self.assertTrue(fleet.wait_for_round(name, 8 + 12 * number), fleet.log(name))
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as page:
                self.assertRegex(page.read().decode(),
                                 r'starling_stage_idle_seconds_total{part="1",pipeline="0"} \d')
            fleet.kill(name)
            fleet.start(name, more=["--resume", f"{name}.checkpoint"])
        self.finish(fleet)
        record = fleet.result("b")["result_record"]
        self.assertEqual([site["model_hash"] for site in record["sites"]],
                         [stage["part_hash"] for stage in calm["stages"]])
        self.assertEqual(fleet.result("c")["loss"], calm["loss"])
        self.assertLessEqual(len(list(self.folder.glob("b.checkpoint.parts/*/*/round-*"))), 3)
        self.call("verify", "b")
        self.assertIn("Stages", (self.folder / "b/report.html").read_text())

        self.call("export", "c", "a", "b", "--format=transformers", "-o", "joined")
        self.call("export", "whole", "--format=transformers", "-o", "expected")
        for file in (self.folder / "expected").iterdir():
            self.assertEqual(file.read_bytes(), (self.folder / "joined" / file.name).read_bytes())
        self.call("export", "a", "b", "c", "--format=safetensors", "-o", "native")
        more = [self.run_here("--start-from", start, "--set=rounds.max=1")["model_hash"]
                for start in ("native", "whole", "joined")]
        self.assertEqual(len(set(more)), 1)
        self.assertIn("part 1 is missing",
                      self.call("export", "a", "c", "--format=transformers", "-o", "x", status=2))
        (self.folder / "empty").mkdir()
        self.assertIn("no part-N", self.call("export", "a", "empty", "--format=safetensors", "-o",
                                             "x", status=2))
        self.assertIn("part 1 is missing", self.call("describe", "a", status=2))

    def test_three_pipelines_go_on_without_a_stage_and_take_it_back(self):
        fleet = self.fleet(6, 2, 100000)
        fleet.start()
        self.assertTrue(fleet.wait_for_round("d", 5), fleet.log("d"))
        fleet.kill("d")
        self.assertTrue(fleet.wait_for_round("a", fleet.rounds("d") + 10), fleet.log("a"))
        back = fleet.rounds("a")
        fleet.start("d")
        self.assertTrue(fleet.wait_for_round("d", back), fleet.log("d"))
        self.assertTrue(fleet.wait_for_round("d", fleet.rounds("a") + 20), fleet.log("d"))
        # A stage that outlives its neighbour skips rounds, and has no loss for its last model.
        for names in ("ad", "bcef"):
            for name in names:
                fleet.signal(name, signal.SIGINT)
            self.finish(fleet, *names, status=1)
        self.assertGreater(fleet.result("d")["stages"][0]["micro_batches"], 0)
        self.assertGreater(fleet.result("c")["stages"][0]["rounds_skipped"], 0)
        self.assertEqual(fleet.result("a")["stages"][0]["rounds_skipped"], 0)
        self.assertAlmostEqual(fleet.result("d")["loss"], fleet.result("a")["loss"], delta=0.05)

    def test_a_cut_that_fits_no_host_is_rejected_with_the_amounts(self):
        fleet = self.fleet(2, 2, 1)
        file = self.folder / "swarm.yaml"
        file.write_text(file.read_text().replace("pretrained, folder: gpt2", "gpt-large")
                        .replace("role:", "memory: 128MiB, role:"))
        fleet.start()
        self.finish(fleet, status=2)
        self.assertRegex(fleet.log("b"), r"no cut fits: .* needs 3\.\d GiB and has 32\.0 MiB")
        stages = json.loads(self.call("describe", "swarm.yaml", "--json"))["stages"]
        self.assertEqual(sum(one["blocks"] for one in stages), 24)
        self.assertRegex(self.call("describe", "swarm.yaml"), r"the ends, \d+ to 23 .* GiB +\d+ %")

    def test_bad_settings_name_their_reason(self):
        (self.folder / "swarm.yaml").write_text(SWARM % (4, 2, 3))
        for setting, reason in {"split.parts=3": "a multiple of", "split.parts=4": "has 2 blocks",
                                "split.blocks=[1, 2]": "add up", "split.blocks=[2, 0]": "the first",
                                "split.compression=int4": "distort", "topology.kind=ring": "mesh",
                                "aggregation.byzantine=1": "3 pipelines",
                                "aggregation.rule=krum": "whole update"}.items():
            self.assertIn(reason, self.call("run", "swarm.yaml", "--set", setting, status=2))
        self.assertIn("not finite", self.call("run", "swarm.yaml", "--set=swarm.nodes=2",
                                              "--set=strategy.learning_rate=1e30", status=1))

    def test_the_first_checkpoint_and_parts_that_were_written_still_open(self):
        shutil.copytree(self.source / "tests/integration/split_samples", self.folder / "old")
        (self.folder / "swarm.yaml").write_text(SWARM % (2, 2, 2))
        first, second = self.run_here()["per_round"]
        resumed = self.run_here("--resume=old/checkpoint")
        self.assertEqual(resumed["stages"][0]["micro_batches"], 8)
        self.assertAlmostEqual(resumed["loss"], second["loss"], places=4)
        loaded = self.run_here("--start-from=old", "--set=strategy.learning_rate=1e-9")
        self.assertAlmostEqual(loaded["loss"], first["loss"], places=4)

    def test_replicas_that_differ_are_not_joined(self):
        for name in "ab":
            shutil.copytree(self.source / "tests/integration/split_samples", self.folder / name)
        self.call("export", "a", "b", "--format=safetensors", "-o", "same")
        file = self.folder / "b/part-1.safetensors"
        head, key, rest = file.read_bytes().partition(b'"content_hash":"')
        file.write_bytes(head + key + b"0" * 64 + rest[64:])
        self.assertIn("name only one",
                      self.call("export", "a", "b", "--format=safetensors", "-o", "x", status=2))

    def test_a_streamed_checkpoint_resumes_with_the_same_bits_and_damage_is_found(self):
        (self.folder / "swarm.yaml").write_text(LARGE)
        expected = self.run_here()["model_hash"]
        self.run_here("--set=rounds.max=1")
        saved = (self.folder / "checkpoint").read_bytes()
        self.assertGreater(len(saved), 17 << 20)
        self.assertEqual(self.run_here("--resume=checkpoint")["model_hash"], expected)
        for damaged in saved[:-1], saved[:-99] + bytes([saved[-99] ^ 1]) + saved[-98:]:
            (self.folder / "bad").write_bytes(damaged)
            self.assertIn("damaged", self.call("run", "swarm.yaml", "--resume=bad", status=2))

    def test_hosts_evaluate_and_generate_with_their_own_parts(self):
        fleet = self.fleet(2, 2, 6)
        fleet.start()
        self.finish(fleet)
        trained = fleet.result("a")
        saved = (self.folder / "a.checkpoint").read_bytes()
        self.assertIn("holds no model", self.call("export", "a.checkpoint", "-o", "x",
                                                  "--format=safetensors", status=2))
        self.call("export", "a", "b", "--format=safetensors", "-o", "joined")
        for name in fleet.names:
            fleet.flags[name][:2] = ["--start-from", name]
        fleet.start(more=["--set=split.train=false", "--set=split.prompt=The bee", "--threads=2",
                          "--set=split.tokens=3", "--set=split.temperature=0"])
        self.finish(fleet)
        used = fleet.result("a")
        self.assertEqual((used["rounds"], used["loss"], used["model_hash"]),
                         (1, trained["loss"], trained["model_hash"]))
        self.assertEqual(used["generated"] + "\n", self.call(
            "generate", "joined", "--prompt=The bee", "--tokens=3", "--temperature=0"))
        self.assertEqual((self.folder / "a.checkpoint").read_bytes(), saved)

    def test_the_benchmark_says_what_it_simulates(self):
        printed = self.call("bench", "scaling", "--group=speed,cores,memory", "--members=2",
                            "--width=64", "--tokens=4", "--rounds=1", "--json")
        rows = [json.dumps(json.loads(line)) for line in printed.splitlines()]
        self.assertEqual([('"simulated"' in row, "times as fast" in row) for row in rows],
                         [(False, False), (True, False), (False, False), (True, True),
                          (True, True), (False, False), (False, False)])


if __name__ == "__main__":
    Split.starling, Split.source = (pathlib.Path(one).resolve() for one in sys.argv[1:3])
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])
