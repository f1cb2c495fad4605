#!/usr/bin/env python3
"""A tiny GPT-2 is fine-tuned in one process and on hosts, resumed, continued and exported.

Usage: pretrained_test.py STARLING SOURCE [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: tiny, nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 4, deadline: 1min}
model: {kind: pretrained}
strategy: {kind: adamw, learning_rate: 0.01, batch: 4, local_steps: 4}
server: {kind: nesterov}
data: {kind: text, path: "texts/{host}.txt", length: 8}
aggregation: {rule: trimmed_mean, byzantine: 1}
adversaries: {count: 1, attack: sign_flip, scale: 10}
hosts:
"""


class Pretrained(unittest.TestCase):
    starling = source = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-pretrained-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        shutil.copytree(self.source / "examples/gpt2", self.folder, dirs_exist_ok=True)
        shutil.copytree(self.source / "tests/conformance/gpt2/model", self.folder / "tiny")

    def command(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              errors="replace", check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr if status else done.stdout

    def train(self, *words, status=0):
        said = self.command("run", "swarm.yaml", "--virtual-time", "--json=-",
                            "--set=data.length=8", *words, status=status)
        return said if status else json.loads(said)

    def write_on(self, model):
        return self.command("generate", model, "--prompt=Light", "--tokens=3", "--temperature=0")

    def change(self, name, before, after):
        text = (self.folder / name).read_text(encoding="utf-8")
        self.assertIn(before, text)
        (self.folder / name).write_text(text.replace(before, after), encoding="utf-8")

    def swap_merges(self, name):
        tokenizer = json.loads((self.folder / name).read_bytes())
        merges = tokenizer["model"]["merges"]
        merges[-2:] = merges[-1], merges[-2]
        (self.folder / name).write_text(json.dumps(tokenizer), encoding="ascii")

    def test_the_saved_model_needs_its_folder_no_more(self):
        first = self.train("--start-from=tiny", "--report=out")
        self.assertEqual(self.command("run", "swarm.yaml", "--set=data.length=8", "--report=out",
                                      "--start-from=tiny", "--skip-finished"), "")
        by_key = self.train("--set=model.folder=tiny")
        self.assertEqual(by_key["model_hash"], first["model_hash"])
        self.assertTrue(self.write_on("tiny").startswith("Light"))
        shutil.rmtree(self.folder / "tiny")
        self.command("export", "out", "--format=transformers", "-o", "tuned")
        self.assertEqual(self.write_on("tuned"), self.write_on("out"))
        second = self.train("--start-from=out")
        self.assertLess(second["loss"], first["loss"])
        self.assertEqual(self.train("--start-from=tuned")["model_hash"], second["model_hash"])

    def test_an_export_replaces_only_an_export(self):
        for _ in range(2):
            self.command("export", "tiny", "--format=transformers", "-o", "copy")
        self.assertIn("holds other files", self.command(
            "export", "copy", "--format=transformers", "-o", "tiny", status=2))

    def test_a_resumed_run_ends_with_the_same_bits_and_needs_the_same_tokenizer(self):
        for more in [], ["--set=model.lora=2", "--set=strategy.trainable=[lora_]"]:
            words = ["--start-from=tiny", *more]
            whole = self.train(*words, "--set=rounds.max=4")
            self.train(*words, "--set=rounds.max=2", "--set=checkpoint.every=2",
                       "--set=checkpoint.path=state")
            rest = self.train(*words, "--set=rounds.max=4", "--resume=state")
            self.assertEqual(rest["model_hash"], whole["model_hash"])
        self.swap_merges("tiny/tokenizer.json")
        self.assertIn("tokenizer", self.train(*words, "--resume=state", status=2))

    def test_what_does_not_fit_is_named(self):
        self.assertIn("model.folder", self.train(status=2))
        self.assertIn("downloaded first", self.train("--start-from=org/gpt2", status=2))
        self.assertIn("at most 16",
                      self.train("--start-from=tiny", "--set=data.length=17", status=2))
        self.assertIn("set model.kind to pretrained",
                      self.train("--start-from=tiny", "--set=model.kind=gpt-small", status=2))
        self.change("tiny/config.json", '"gpt2"', '"llama"')
        self.assertRegex(self.train("--start-from=tiny", status=2), '--start-from: .* is "llama"')

    def fleet(self):
        """Each host is given its own text alone."""
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(4)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        fleet.write(SWARM)
        for name, text in zip(fleet.names, ("ant", "bee", "cat", "dog")):
            (self.folder / f"texts/{text}.txt").rename(self.folder / f"{name}.txt")
            shutil.copytree(self.folder / "tiny", self.folder / f"model-{name}")
            fleet.flags[name] = [f"--data={name}.txt", f"--start-from=model-{name}"]
        return fleet

    def test_hosts_learn_from_their_own_texts_what_one_process_does(self):
        fleet = self.fleet()
        fleet.start()
        self.assertEqual(set(fleet.wait().values()), {0}, fleet.log("a"))
        for name in fleet.names:
            self.change("swarm.yaml", f"{{name: {name},", f"{{name: {name}, data: {name}.txt,")
        alone = self.train("--start-from=tiny")
        self.assertLess(alone["loss"], alone["per_round"][0]["loss"])
        for name in "abc":
            self.assertEqual(fleet.result(name)["model_hash"], alone["model_hash"])

    def test_a_host_with_another_tokenizer_does_not_begin(self):
        fleet = self.fleet()
        self.swap_merges("model-b/tokenizer.json")
        fleet.start(more=("--set", "hosts.start_within=8s", "--set", "hosts.return_within=1s"))
        self.assertEqual(fleet.wait(), {"a": 0, "b": 1, "c": 0, "d": 0})
        self.assertIn("tokenizer", fleet.log("a"))


if __name__ == "__main__":
    Pretrained.starling = os.path.abspath(sys.argv[1])
    Pretrained.source = pathlib.Path(sys.argv[2]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
