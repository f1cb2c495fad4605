#!/usr/bin/env python3
"""No command destroys a user's file.

Usage: outputs_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import shutil
import sys
import unittest

from cli_test import Cli, SWARM

TABLE = """\
swarm: {nodes: 2}
rounds: {max: 2}
model: {kind: softmax}
data: {kind: csv, path: sites/north.csv, label: heart}
"""
HOSTS = SWARM + """\
hosts:
  list:
    - {name: ant, nodes: 2, address: "10.0.0.1:7600"}
    - {name: bee, nodes: 2, address: "10.0.0.2:7600"}
"""
GLM = ("program", "run", "glm", "--formula", "pressure ~ age", "--data", "sites")


class Outputs(Cli):
    def setUp(self):
        super().setUp()
        shutil.copytree(self.source / "examples/hospitals/data", self.folder / "sites")
        self.write("table.yaml", TABLE)

    def files(self, below="."):
        folder = self.folder / below
        return {path.relative_to(folder): path.read_bytes()
                for path in folder.rglob("*") if path.is_file()}

    def text(self, name):
        return (self.folder / name).read_text(encoding="utf-8")

    def test_what_is_derived_from_rows_is_for_its_owner_only(self):
        self.addCleanup(os.umask, os.umask(0o022))
        self.call("config", "table.yaml", "--print", "-o", "printed.yaml")
        self.call("program", "build", *GLM[2:5], "-o", "glm.onnx")
        shared = set(self.files())
        for name in "old.csv", "old.json":
            self.write(name, "")
        self.call("run", "table.yaml", "--report", "model", "--json", "old.json", "--set",
                  "checkpoint.every=1", "--set", "checkpoint.path=saved")
        self.call("predict", "model", "sites/west.csv", "-o", "old.csv", "--access-log=uses")
        self.call("export", "model", "--format", "onnx", "-o", "model.onnx")
        self.call(*GLM, "--report", "fitted", "--csv", "fitted.csv")
        modes = {path: (self.folder / path).stat().st_mode & 0o777 for path in self.files()}
        self.assertIn(pathlib.Path("saved"), modes)
        self.assertEqual({path for path, mode in modes.items() if mode != 0o600}, shared)

    def test_an_output_that_is_an_input_is_rejected_and_nothing_changes(self):
        self.call("run", "table.yaml", "--report", "model")
        self.call("keygen", "-o", "own.key")
        self.write("swarm.yaml", HOSTS)
        self.write("rows.csv", "1,2\n3,4\n")
        (self.folder / "link.csv").symlink_to("sites/west.csv")
        before = self.files()
        for line in (
                "run swarm.yaml --report .", "run small.yaml --json small.yaml",
                "run table.yaml --json sites/north.csv",
                "run table.yaml --set data.path=sites --set swarm.nodes=3 --json sites/west.csv",
                "run table.yaml --set checkpoint.every=1 --set checkpoint.path=sites/north.csv",
                "run table.yaml --start-from model --json model/model.safetensors",
                "run small.yaml --report out --key own.key --json own.key",
                "node swarm.yaml --as ant --key own.key --outgoing swarm.yaml",
                "config small.yaml --print -o ./small.yaml",
                "config table.yaml --print -o sites/north.csv",
                "predict model sites/west.csv -o sites/west.csv",
                "predict model sites/west.csv -o link.csv",
                "evaluate model sites/west.csv -o model/held_out.json",
                "export model -o model/model.safetensors",
                "aggregate rows.csv --rule mean -o rows.csv",
                "enroll small.yaml --agent lamp -o small.yaml --force",
                "provision swarm.yaml -o ."):
            with self.subTest(line):
                self.assertIn("is an input", self.call(*line.split(), status=2).stderr)
                self.assertEqual(self.files(), before)

    def test_a_key_a_model_and_a_table_under_an_output_are_kept(self):
        self.call("run", "table.yaml", "--report", "model")
        self.call("keygen", "-o", "secret")
        for line in ("predict model sites/west.csv -o secret",
                     "export model --format onnx -o sites/north.csv",
                     "run small.yaml --json model/model.safetensors"):
            name = line.split()[-1]
            before = (self.folder / name).read_bytes()
            self.assertIn(f"is now in {name}.1", self.call(*line.split()).stderr)
            self.assertEqual((self.folder / f"{name}.1").read_bytes(), before)
        self.assertEqual((self.folder / "secret.1").stat().st_mode & 0o777, 0o600)
        clash = self.call("run", "small.yaml", "--report", "sites", "--json", "sites/rounds.csv",
                          status=2)
        self.assertIn("is a file of --report", clash.stderr)

    def test_a_resumed_run_keeps_the_earlier_rounds(self):
        run = "run small.yaml --report out --set checkpoint.every=1 --set checkpoint.path=saved"
        self.call(*run.split(), "--set", "rounds.max=2")
        before = (self.folder / "out/rounds.csv").read_bytes()
        self.call(*run.split(), "--set", "rounds.max=3", "--resume", "saved")
        self.assertEqual((self.folder / "out/rounds.csv.1").read_bytes(), before)
        self.call("verify", "out")

    def test_a_script_can_reuse_the_paths_of_its_results(self):
        for _ in range(2):
            self.call("run", "table.yaml", "--report", "model", "--json", "result.json")
            self.call("predict", "model", "sites/west.csv", "-o", "model/west.csv")
            self.call("export", "model", "-o", "model/model.onnx")
        self.call("run", "model/swarm.yaml", "--start-from", "model", "--report", "model")
        self.assertEqual(sorted(path.name for path in self.folder.glob("*.[0-9]")),
                         ["model.1", "model.2"])

    def test_config_keeps_an_edited_file(self):
        self.write("my.yaml", SWARM)
        for number in 1, 2:
            said = self.call("config", "quickstart", "-o", "my.yaml").stderr
            self.assertIn(f"my.yaml.{number}", said)
            self.assertEqual(self.call("config", "quickstart", "-o", "my.yaml").stderr, "")
            self.write("my.yaml", "# edited")
        self.assertEqual((self.text("my.yaml.1"), self.text("my.yaml.2")), (SWARM, "# edited"))

    def test_an_earlier_run_moves_aside_whole(self):
        sweep = ("sweep", "small.yaml", "--over", "swarm.seed=1,2", "--quiet")
        for out, words in (("run", ("run", "small.yaml", "--quiet")), ("sweep", sweep),
                           ("glm", GLM)):
            with self.subTest(out):
                self.call(*words, "--report", out)
                first = self.files(out)
                self.assertIn(f"{out}.1", self.call(*words, "--report", out).stderr)
                self.assertEqual(self.files(f"{out}.1"), first)
                self.assertEqual(self.files(out).keys(), first.keys())
                for signed in () if out == "glm" else (out, f"{out}.1"):
                    self.call("verify", signed)

    def test_a_resumed_run_continues_its_own_report_and_keeps_another(self):
        saving = ("--set", "checkpoint.every=1", "--set", "checkpoint.path=state")
        self.call("run", "small.yaml", *saving, "--report", "own")
        self.call("run", "table.yaml", "--report", "other")
        other = self.files("other")
        for rounds, out in (4, "own"), (5, "other"):
            self.call("run", "small.yaml", *saving, "--set", f"rounds.max={rounds}",
                      "--resume", "state", "--report", out)
        self.assertFalse((self.folder / "own.1").exists())
        self.assertEqual(self.files("other.1"), other)

    def test_a_report_keeps_the_users_files_of_the_same_names(self):
        self.write("swarm.yaml", "# notes")
        self.write("report.html", "mine")
        self.assertIn("earlier.1", self.call("run", "small.yaml", "--report", ".").stderr)
        self.assertEqual(self.files("earlier.1"), {pathlib.Path("swarm.yaml"): b"# notes",
                                                   pathlib.Path("report.html"): b"mine"})
        self.write("swarm.yaml", SWARM)
        self.refused("run", "swarm.yaml", "--report", ".", says="is an input")

    def test_provision_keeps_what_a_site_has_edited(self):
        self.write("two.yaml", HOSTS)
        self.call("provision", "two.yaml")
        edited = self.text("hosts/ant/swarm.yaml") + "# ours\n"
        self.write("hosts/ant/swarm.yaml", edited)
        self.assertIn("hosts/ant/swarm.yaml.1", self.call("provision", "two.yaml").stderr)
        self.assertEqual(self.text("hosts/ant/swarm.yaml.1"), edited)
        self.assertEqual(self.call("provision", "two.yaml").stderr, "")

    def test_provision_rejects_what_no_host_could_start_and_config_warns(self):
        for old, new, cause in (
                ("10.0.0.2", "tcp://bee.example", "loopback only"),
                ("10.0.0.2", "10.0.0.1", "the address of ant, too"),
                ("name: bee", "name: ant", "comes twice"),
                ("nodes: 4", "nodes: 5", "the hosts have 4 nodes"),
                ("rule: mean", "byzantine: 2", "aggregation.byzantine"),
                ("{kind: mesh}", "{kind: torus, rows: 3, columns: 3}", "topology"),
                ("{kind: mesh}", "{kind: ring}\nsecure_aggregation: {enabled: true}", "secure")):
            with self.subTest(new):
                self.write("bad.yaml", HOSTS.replace(old, new))
                self.refused("provision", "bad.yaml", says=cause)
                self.assertFalse((self.folder / "hosts").exists())
                self.assertRegex(self.call("config", "bad.yaml", "--print").stderr,
                                 f"^warning: .*{cause}")
        self.write("bad.yaml", TABLE.replace("nodes: 2", "nodes: 4") + HOSTS.removeprefix(SWARM)
                   + "privacy: {epsilon: 1}\n")
        self.refused("provision", "bad.yaml", says="needs privacy.columns")
        self.write("good.yaml", HOSTS)
        self.assertEqual(self.call("config", "good.yaml", "--print").stderr, "")

    def test_each_update_is_counted_once_and_down_weighting_apart(self):
        done = self.call("run", self.source / "examples/quickstart.yaml", "--set", "rounds.max=1",
                         "--set", "data.samples=2000", "--report", "out")
        run = json.loads(self.text("out/run.json"))
        first, = run["per_round"]
        self.assertEqual((first["accepted"], first["used"], first["rejected"]), (100, 80, 20))
        self.assertGreater(first["refused"], 100)
        self.assertTrue(0 < first["down_weighted"] <= 80)
        self.assertIn(f"accepted 80 ({first['down_weighted']} down-weighted)  rejected 20 ",
                      done.stderr)
        for peer, verdicts in run["verdicts_by_peer"].items():
            self.assertEqual(verdicts, {"outvoted" if int(peer) >= 8 else "clipped": 10})
        page = self.text("out/report.html")
        self.assertIn("Down-weighted updates", page)
        self.call("report", "out")
        self.assertEqual(self.text("out/report.html"), page)


if __name__ == "__main__":
    Cli.starling, Cli.source = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
