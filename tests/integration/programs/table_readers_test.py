#!/usr/bin/env python3
"""What a release has fitted on a table means the same for that table today.

Usage: table_readers_test.py STARLING [UNITTEST OPTION]…
"""
import ctypes.util
import json
import pathlib
import shutil
import sys
import unittest

from program_case import NO_CELL_RULE, ProgramCase, main

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
import hosts  # noqa: E402

READERS = {"0.3.0": 1, "0.4.0": 2}


class Samples(ProgramCase):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(HERE / "reader_samples", self.folder, dirs_exist_ok=True)

    def stored(self, name: str) -> dict:
        return json.loads((self.folder / name).read_text())

    def loss(self, *words: str) -> float:
        return json.loads(self.call("run", *words, "--virtual-time", "--json", "-").stdout)["loss"]

    def recorded_reader(self, run: str) -> int:
        file = (self.folder / run / "model.safetensors").read_bytes()
        header = json.loads(file[8:8 + int.from_bytes(file[:8], "little")])
        return int(header["__metadata__"]["table_reader"])


class EarlierReaders(Samples):
    def test_a_checkpoint_of_0_5_0_resumes_with_its_reader_and_its_split(self) -> None:
        for name, expected in self.stored("0.5.0/expected.json").items():
            with self.subTest(name):
                done = self.call("run", f"0.5.0/{name}.yaml", f"--resume=0.5.0/{name}.checkpoint",
                                 "--virtual-time", "--json", "-")
                self.assertAlmostEqual(json.loads(done.stdout)["loss"], expected, 5)
                self.assertNotIn("data.reader", done.stderr)

    def test_a_new_training_takes_reader_3_and_rejects_the_others(self) -> None:
        for name in self.stored("0.5.0/expected.json"):
            with self.subTest(name):
                self.loss(f"0.5.0/{name}.yaml", "--set=data.reader=auto",
                          "--set=checkpoint.every=1", f"--set=checkpoint.path={name}.state")
                saved = (self.folder / f"{name}.state").read_bytes()
                self.assertIn(b'"table_reader":"3"', saved)
                self.assertEqual(b"table_schema" in saved, name != "private")
                for reader in 1, 2:
                    said = self.call("run", f"0.5.0/{name}.yaml", f"--set=data.reader={reader}",
                                     status=2).stderr
                    self.assertRegex(said, f"(?s)reader {reader} only continues.*remove the key")

    def test_a_run_from_a_model_of_reader_2_keeps_its_layers_and_held_out_rows(self) -> None:
        words = "0.5.0/plain.yaml", "--set=checkpoint.every=1", "--set=checkpoint.path=state"
        done = self.call("run", *words, "--start-from=0.5.0/plain", "--set=rounds.max=2",
                         "--report=next")
        self.assertNotIn("warning", done.stderr)
        self.assertEqual(self.stored("next/held_out.json"),
                         self.stored("0.5.0/plain/held_out.json"))
        self.loss(*words, "--resume=state", "--report=resumed")
        self.assertEqual([self.recorded_reader(run) for run in ("next", "resumed")], [2, 2])


class Texts(Samples):
    def test_a_convolution_on_a_small_table_resumes_with_and_without_its_shape(self) -> None:
        expected = self.stored("0.3.0/expected.json")["pixels.checkpoint"]
        resume = "--resume=0.3.0/pixels.checkpoint"
        for flags in [], ["--set=data.shape=[4, 4]"], ["--set=data.reader=1"]:
            self.assertAlmostEqual(self.loss("pixels.yaml", resume, *flags), expected, 5)
        self.call("run", "pixels.yaml", resume, "--set=data.shape=[2, 8]", status=2)

    def test_named_pixels_and_a_chessboard_need_no_shape(self) -> None:
        board = [file + rank for file in "abcdefgh" for rank in "12345678"]
        for names, side in ([f"pixel{i}" for i in range(36)], 6), (board, 8):
            self.write_table("pixels.csv", [
                {**{name: (i * i + i * j) % 17 for j, name in enumerate(names)}, "y": i % 2}
                for i in range(40)])
            self.assertEqual(self.loss("pixels.yaml"),
                             self.loss("pixels.yaml", f"--set=data.shape=[{side}, {side}]"))

    def test_another_tools_mapping_is_skipped_and_a_mistaken_one_is_rejected(self) -> None:
        words = "pixels.yaml", "--set=data.shape=[4, 4]"
        expected = self.loss(*words)
        for text in "0: alive\n1: dead", "- a\n- b", "datasets: [a]", "a: {{ b", "a: {type: b}":
            (self.folder / "mapping.yaml").write_text(text)
            self.assertEqual(self.loss(*words), expected)
        self.assertIn("mapping.yaml beside the table is not used", self.call("run", *words).stderr)
        self.call("run", *words, "--set=data.mapping=mapping.yaml", status=2)
        for text in "variabels: {a: x1}", "x1: {factor: 2}", "variables: {a", "v: {a: {factor: 2}}":
            (self.folder / "mapping.yaml").write_text(text)
            self.assertIn("has a mistake", self.call("run", *words, status=2).stderr)


@unittest.skipUnless(ctypes.util.find_library("readstat"), "it needs libreadstat1")
class Typed(Samples):
    def check(self, release: str, sample: str, model: str, *flags: str) -> str:
        """`model` predicts what the release has predicted with its sample. Returns the remarks."""
        done = self.call("predict", model, "visits.sav", *flags)
        for line, expected in zip(done.stdout.splitlines()[1:6],
                                  self.stored(f"{release}/expected.json")[sample], strict=True):
            self.assertAlmostEqual(float(line.split(",")[-1]), expected, delta=1e-5)  # float32
        return done.stderr

    def test_what_a_model_has_stored_shows_its_reader(self) -> None:
        for release, reader in READERS.items():
            for name in "model.safetensors", "stay.json", "smokes.json":
                for flags in [], ["--id=age"]:
                    self.assertIn(f"read with data.reader {reader}",
                                  self.check(release, name, f"{release}/{name}", *flags))
            self.call("export", f"{release}/model.safetensors", "-o", f"{reader}.onnx")
            self.check(release, "model.safetensors", f"{reader}.onnx")

    def test_a_model_that_does_not_show_its_reader_needs_the_flag(self) -> None:
        for release, reader in READERS.items():
            for command in "predict", "evaluate":
                said = self.call(command, f"{release}/cox.json", "visits.sav", status=2).stderr
                self.assertRegex(said, "(?s)column 'smokes'.*--set data.reader=1")
            self.check(release, "cox.json", f"{release}/cox.json", f"--set=data.reader={reader}")

    def test_new_files_record_their_reader_which_wins_over_the_flag(self) -> None:
        for release, reader in READERS.items():
            own, other = f"--set=data.reader={reader}", f"--set=data.reader={3 - reader}"
            self.loss("swarm.yaml", own, f"--start-from={release}", "--set=rounds.max=1",
                      "--set=strategy.kind=sgd", "--set=strategy.learning_rate=1e-9",
                      f"--report=run{reader}")
            self.call("export", f"run{reader}", "-o", f"{reader}.onnx")
            self.call("program", "run", "cox", "--formula", "Surv(age, y) ~ smokes", own,
                      "--data", "visits.sav", *NO_CELL_RULE, "--json", "cox.json")
            for sample, model in (("model.safetensors", f"run{reader}"), ("cox.json", "cox.json"),
                                  ("model.safetensors", f"{reader}.onnx")):
                self.assertNotIn("data.reader", self.check(release, sample, model))
                self.assertIn("is ignored", self.check(release, sample, model, other))

    def test_a_run_keeps_the_reader_of_its_checkpoint_or_starting_model(self) -> None:
        for release, reader in READERS.items():
            self.loss("swarm.yaml", f"--resume={release}/run.checkpoint", "--set=rounds.max=3",
                      "--set=checkpoint.every=1", f"--set=checkpoint.path=next{reader}")
            loss = self.loss("swarm.yaml", f"--resume=next{reader}", f"--report=a{reader}")
            expected = self.stored(f"{release}/expected.json")["run.checkpoint"]
            self.assertAlmostEqual(loss, expected, 5)
            self.loss("swarm.yaml", f"--start-from={release}", f"--report=b{reader}")
            self.loss("swarm.yaml", f"--start-from=a{reader}", f"--report=c{reader}")
            for run in "abc":
                self.assertEqual(self.recorded_reader(f"{run}{reader}"), reader)

    def test_a_starting_model_keeps_its_categories_of_rounded_time_stamps(self) -> None:
        self.loss("stamps/swarm.yaml", "--start-from=stamps", "--report=next")
        self.assertEqual(self.recorded_reader("next"), 1)

    def test_a_validation_reads_as_its_model_did(self) -> None:
        def auc(*words: str) -> float:
            return json.loads(self.call(*words).stdout)["validation"][0]["value"]

        expected = auc("evaluate", "0.4.0/smokes.json", "visits.sav", "--json")
        self.assertGreater(expected, 0.6)
        self.assertAlmostEqual(auc("evaluate", "0.3.0/smokes.json", "visits.sav", "--json"),
                               expected)
        validate = "program", "run", "validate", "--data=visits.sav", *NO_CELL_RULE, "--json", "-"
        old = "--model=0.3.0/smokes.json"
        self.assertIn("--set data.reader=1", self.call(*validate, old, status=2).stderr)
        self.assertAlmostEqual(auc(*validate, old, "--set=data.reader=1"), expected)
        for reader in 1, 9:
            (self.folder / f"{reader}.json").write_text(
                json.dumps({**self.stored("0.3.0/smokes.json"), "table_reader": reader}))
        self.assertAlmostEqual(auc(*validate, "--model=1.json"), expected)
        self.assertIn("a later release", self.call(*validate, "--model=9.json", status=2).stderr)

    def two_hosts(self, swarm: str) -> hosts.Fleet:
        """Host a has reader 1, and b has chosen none."""
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(2)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        fleet.write(swarm + "hosts:\n")
        for name in fleet.names:
            shutil.copy(self.folder / "visits.sav", self.folder / f"{name}.sav")
        fleet.flags["a"] = ["--set=data.reader=1"]
        return fleet

    def test_a_program_runs_once_its_sites_have_one_reader(self) -> None:
        fleet = self.two_hosts("program: p.onnx\ndata: {kind: csv, path: '{host}.sav'}\n")
        self.call("program", "build", "glm", "--formula=y ~ age + stay", "--family=binomial",
                  "-o", "p.onnx")
        for name in fleet.names:
            self.call("program", "approve", "p.onnx", f"--key={name}.key", "--runs=2")
        fleet.start()
        self.assertNotIn(0, fleet.wait().values())
        self.assertIn("differ in column 'stay'; give all hosts the same data.reader",
                      fleet.log("b"))
        fleet.forget()
        fleet.flags["b"] = fleet.flags["a"]
        fleet.start()
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0})
        results = fleet.result("a")["program"]["results"]
        self.assertEqual(results["table_reader"], 1)
        self.assertAlmostEqual(results["coefficients"][2]["estimate"],
                               self.stored("0.3.0/stay.json")["coefficients"][2]["estimate"], 10)

    def test_a_host_says_if_another_reads_its_table_differently(self) -> None:
        fleet = self.two_hosts("swarm: {nodes: 2}\nrounds: {max: 2}\nmodel: {kind: softmax}\n"
                               "data: {kind: csv, path: '{host}.sav', label: y}\n")
        fleet.flags["b"] = ["--set=data.reader=2"]
        fleet.start(more=("--start-from=0.3.0",))
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0})
        self.assertIn("host a has table reader 1, and the readers differ in column 'stay'",
                      fleet.log("b"))


if __name__ == "__main__":
    main()
