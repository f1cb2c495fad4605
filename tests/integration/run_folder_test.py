#!/usr/bin/env python3
"""A run folder or a checkpoint has all that prediction needs, and says what its run began with.

Usage: run_folder_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import json
import pathlib
import random
import shutil
import struct
import sys
import unittest

from cli_test import Cli

SWARM = """swarm: {nodes: 3}
topology: {kind: star}
rounds: {max: 6}
evaluation: {every: 1}
model: {kind: linear}
data: {kind: csv, path: t.csv, label: y}
"""
SAVES = "--set=checkpoint.every=2", "--set=checkpoint.path=saved"
DIVERGES = "--set=strategy.kind=sgd", "--set=strategy.learning_rate=2.5"
PRIVATE = ("--set=privacy.epsilon=8", "--set=privacy.classes=[ill, well]", "--set=model.kind=mlp",
           "--set=privacy.columns=[{name: u, mean: 1.5, deviation: 1}, "
           "{name: v, mean: 0, deviation: 1}]")
SWAP = "variables: {u: {values: {1: 2, 2: 1}}}\n"


class Folder(Cli):
    def setUp(self):
        super().setUp()
        self.draw = random.Random(1)
        self.write("s.yaml", SWARM)
        self.table("t.csv", [(u, 40 + 3 * u) for u in (self.draw.gauss(0, 1) for _ in range(300))])

    def table(self, name, rows, header="u,v,y"):
        (self.folder / name).parent.mkdir(exist_ok=True)
        return self.write(name, header + "\n" + "".join(
            f"{u},{self.draw.gauss(0, 1):.3f},{y}\n" for u, y in rows))

    def codes(self, name, count, ill=1, header="u,v,y"):
        codes = self.draw.choices([1, 2], k=count)
        return self.table(name, [(u, "ill" if u == ill else "well") for u in codes], header)

    def train(self, folder, *words, status=0):
        self.call("run", "s.yaml", "--threads=1", "--report", folder, *words, status=status)
        return json.loads((self.folder / folder / "run.json").read_text())

    def accuracy(self, *words):
        return json.loads(self.call("evaluate", *words, "--json").stdout)["accuracy"]

    def predicted(self, model):
        return self.call("predict", model, "t.csv").stdout

    def notes(self, name):
        raw = (self.folder / name).read_bytes()
        return json.loads(raw[8:8 + struct.unpack_from("<Q", raw)[0]])["__metadata__"]


class Sites(Folder):
    def setUp(self):
        super().setUp()
        self.write("s.yaml", SWARM.replace("linear", "mlp").replace("max: 6", "max: 40"))

    def test_the_mapping_of_training_reads_new_rows(self):
        self.codes("t.csv", 300)
        self.codes("new.csv", 40)
        self.train("out", "--set=data.mapping=" + self.write("codes.yaml", SWAP), *SAVES)
        (self.folder / "codes.yaml").unlink()
        self.call("export", "out", "--format=safetensors", "-o", "copy")
        for model in "out", "out/model.safetensors", "saved", "copy":
            self.assertEqual(self.accuracy(model, "new.csv"), 1, model)
        self.assertEqual(self.accuracy("out", "new.csv", "--site=common"), 0)
        self.assertNotIn("mapping", json.dumps(self.notes("out/model.safetensors")))
        self.write("out/mappings.json", '{"version": 1, "sites": {"": [{"name": 1}]}}')
        self.refused("predict", "out", "new.csv", says="mappings.json: it is damaged")

    def test_the_site_is_asked_for_where_its_mapping_matters(self):
        self.codes("sites/a.csv", 300)
        self.codes("sites/b.csv", 120, ill=2)
        self.codes("sites/c.csv", 60, header="code,v,y")
        self.write("sites/b.mapping.yaml", SWAP)
        self.write("sites/c.mapping.yaml", "variables: {u: code}\n")
        self.train("out", "--set=data.path=sites")
        self.refused("predict", "out", self.codes("new.csv", 40, ill=2), says="--site NAME")
        self.assertEqual(self.accuracy("out", "new.csv", "--site=b.csv"), 1)
        self.assertEqual(self.accuracy("out", "new.csv", "--site=a.csv"), 0)
        self.assertEqual(self.accuracy("out", self.codes("c.csv", 40, header="code,v,y")), 1)
        self.refused("export", "out", "-o", "m.onnx", "--site=b.csv",
                     says="changes the numbers of 'u'")
        self.call("export", "out", "-o", "m.onnx", "--site=common")
        self.assertEqual(self.accuracy("m.onnx", self.codes("common.csv", 40)), 1)

    def test_personal_layers_are_those_of_the_node_that_is_named(self):
        for site, count, ill in ("a", 300, 1), ("b", 120, 2), ("c", 60, 1):
            self.codes(f"sites/{site}.csv", count, ill)
        self.train("out", "--set=data.path=sites", "--set=strategy.personal=[layers.1.]", *SAVES)
        self.codes("new.csv", 40, ill=2)
        for model in "out", "saved":
            self.refused("predict", model, "new.csv", says=("0 or a.csv, 1 or b.csv", "personal-0"))
            self.assertEqual(self.accuracy(model, "new.csv", "--site=b.csv"), 1)
            self.assertEqual(self.accuracy(model, "new.csv", "--site=0"), 0)
            own = self.call("predict", f"{model}/personal-1.safetensors", "new.csv")
            self.assertEqual(own.stdout, self.call("predict", model, "new.csv", "--site=1").stdout)
            self.assertNotIn("untrained", own.stderr)
        shutil.copy(self.folder / "out/model.safetensors", self.folder / "alone.safetensors")
        self.assertIn("untrained", self.call("predict", "alone.safetensors", "new.csv").stderr)


class Failures(Folder):
    def test_no_command_takes_a_failed_runs_model_unasked(self):
        self.train("out")
        good = self.predicted("out")
        self.train("out", *DIVERGES, "--set=rounds.max=3", status=1)
        for words in (("predict", "out", "t.csv"), ("evaluate", "out", "t.csv"),
                      ("export", "out", "-o", "m.onnx"), ("generate", "out", "--prompt=a"),
                      ("export", "out", "--format=safetensors", "-o", "copy"),
                      ("run", "s.yaml", "--start-from=out")):
            self.refused(*words, says=("has failed (diverged", "name out/model.safetensors"))
        self.assertIn("has failed", self.call("predict", "out/model.safetensors", "t.csv").stderr)
        self.assertEqual(self.predicted("out.1"), good)

    def test_a_continued_run_that_fails_keeps_the_earlier_result(self):
        stable = "--set=strategy.kind=sgd", "--set=strategy.learning_rate=0.05"
        self.train("out", *stable, *SAVES)
        good = self.predicted("out")
        self.train("out", *DIVERGES, *SAVES, "--resume=saved", "--set=rounds.max=12", status=1)
        self.assertEqual(self.predicted("out.1"), good)


class EarlierRounds(Folder):
    def test_a_checkpoint_is_the_model_of_its_round(self):
        for topology in "star", "gossip":
            with self.subTest(topology):
                kind = f"--set=topology.kind={topology}"
                result = self.train(topology, kind, *SAVES)
                self.assertEqual(self.predicted("saved"), self.predicted(topology))
                self.call("export", "saved", "-o", "m.onnx")
                hashes = {self.train("next", kind, "--start-from", start)["model_hash"]
                          for start in ("saved", topology)}
                self.assertEqual(len(hashes), 1)
                self.assertEqual(self.train("next", "--start-from=saved")["starting_model"],
                                 result["model_hash"])
                whole = (self.folder / "saved").read_bytes()
                (self.folder / "cut").write_bytes(whole[:-9])
                self.refused("predict", "cut", "t.csv", says="cut")
                (self.folder / "saved").unlink()

    def test_a_killed_run_has_its_checkpoint(self):
        endless = ("--set=rounds.max=1000000", "--set=rounds.patience=0",
                   "--set=checkpoint.interval=10ms")
        with self.started("run", "s.yaml", "--report=out", *endless) as process:
            while not (self.folder / "out/unfinished/checkpoint").exists():
                self.wait_for_line(process, "round")
        self.refused("predict", "out", "t.csv", says="name out/unfinished/checkpoint")
        self.assertIn("parameters", self.call("describe", "out/unfinished/checkpoint").stdout)
        self.assertEqual(len(self.predicted("out/unfinished/checkpoint").splitlines()), 301)

    def test_a_sealed_checkpoint_needs_its_key_and_has_its_privacy_history(self):
        self.call("keygen", "--checkpoint", "-o", "key")
        self.codes("t.csv", 300)
        self.train("out", *PRIVATE, *SAVES, "--set=checkpoint.key=key")
        self.refused("predict", "saved", "t.csv", says="starling decrypt saved --key")
        self.call("decrypt", "saved", "--key=key", "-o", "open")
        self.call("export", "open", "--format=safetensors", "-o", "copy")
        self.assertEqual(self.notes("copy/model.safetensors")["privacy_history"],
                         self.notes("out/model.safetensors")["privacy_history"])

    def test_a_checkpoint_of_an_earlier_release_says_how_to_get_its_model(self):
        old = f"{self.source}/tests/integration/programs/reader_samples/0.5.0/plain.checkpoint"
        self.refused("predict", old, "t.csv", says=("holds no model", "--resume"))
        self.refused("run", "s.yaml", "--start-from", old, says=("holds no model", "--resume"))

    def test_the_folder_keeps_the_model_of_every_nth_round(self):
        no_patience = "--set=rounds.patience=0", "--set=strategy.schedule=constant"
        self.train("four", *no_patience, "--set=rounds.max=4")
        self.train("out", *no_patience, "--set=evaluation.keep_every=2")
        kept = sorted(path.name for path in self.folder.glob("out/round-*"))
        self.assertEqual(kept, [f"round-{one}.safetensors" for one in (2, 4, 6)])
        self.assertEqual(self.predicted("out/round-4.safetensors"), self.predicted("four"))
        self.train("out")
        self.assertEqual(list(self.folder.glob("out/round-*")), [])
        self.call("verify", "out.1")
        self.write("out.1/round-2.safetensors", "other")
        self.call("verify", "out.1", status=1)

    def test_kept_models_are_encrypted_and_expire(self):
        self.call("keygen", "--checkpoint", "-o", "key")
        self.call(
            "run", "s.yaml", "--report=out", "--set=evaluation.keep_every=3",
            "--set=compliance.encrypt=true", "--set=compliance.key=key",
            "--set=compliance.retention_days=1")
        self.refused("predict", "out/round-3.safetensors", "t.csv", says="starling decrypt")
        self.call("verify", "out", "--key=key")
        records = (self.folder / "out/audit-log.jsonl").read_text().splitlines()
        retention = [one for one in records if '"retention"' in one]
        self.assertTrue(retention and all("round-3.safetensors" in one for one in retention))

    def test_a_run_that_cannot_keep_its_models_is_rejected(self):
        for flag, says in (("--set=evaluation.every=4", "a multiple of it"),
                           ("--set=strategy.personal=[bias]", "the nodes' own layers"),
                           ("--no-report", "run folder")):
            self.refused("run", "s.yaml", "--set=evaluation.keep_every=2", flag, says=says)


class Record(Folder):
    def test_the_folders_swarm_file_repeats_the_run(self):
        first = self.train("first")
        second = self.train("second", "--start-from=first")
        self.assertEqual(second["starling_version"], self.call("version").stdout.split()[1])
        self.assertEqual(second["starting_model"], first["model_hash"])
        again = "run", "second/swarm.yaml", "--threads=1", "--report=again"
        self.assertIn("name it with --start-from", self.call(*again, status=2).stderr)
        self.refused(*again, "--start-from=second/model.safetensors", says="is another model")
        self.call(*again, "--start-from=second")
        self.assertNotIn("NOT PRIVATE", self.call(*again, "--start-from=first").stderr)
        self.assertEqual(self.predicted("again"), self.predicted("second"))
        asked = self.call("run", "s.yaml", "--set=privacy.epsilon=0")
        self.assertIn("NOT PRIVATE", asked.stderr)

    def test_a_resumed_run_still_names_its_starting_model(self):
        first = self.train("first")
        self.train("second", "--start-from=first", *SAVES)
        resumed = self.train("second", *SAVES, "--resume=saved", "--set=rounds.max=8")
        self.assertEqual(resumed["starting_model"], first["model_hash"])


if __name__ == "__main__":
    Cli.starling, Cli.source = (str(pathlib.Path(one).resolve()) for one in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
