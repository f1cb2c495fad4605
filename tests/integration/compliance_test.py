#!/usr/bin/env python3
"""Compliance mode with the real program: encryption, the log of data access, and retention.

Usage: compliance_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import concurrent.futures
import json
import os
import pathlib
import shutil
import sys
import unittest

import cli_test
import hosts

LOG, DECRYPTED_LOG, EXPIRY = ("audit-log.jsonl", "audit-log.decrypted.jsonl",
                              "audit-log.expired.json")
ALWAYS_READABLE = {LOG, "tree-heads.json", "manifest.dsse.json", "manifest.pending"}
SWARM = """\
swarm: {name: canary-swarm, nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 4, deadline: 30s}
model: {kind: softmax}
strategy: {kind: sgd, batch: 8, local_steps: 1}
data: {kind: csv, path: canary.csv}
"""
ALL = "compliance: {encrypt: true, key: files.key, log_access: true, retention_days: 30}\n"
CHECKPOINT = "--set", "checkpoint.every=1", "--set", "checkpoint.path=run/state"


class Compliance(cli_test.Cli):
    def setUp(self):
        super().setUp()
        self.write("canary.csv", "canary_x,y,label\n" + "".join(
            f"{row % 7},{row % 2 + row / 100},canary_{row % 2}\n" for row in range(80)))
        self.write("plain.yaml", SWARM)
        self.write("small.yaml", SWARM + ALL)
        self.call("keygen", "--checkpoint", "-o", "files.key")

    def assert_encrypted(self, folder):
        files = [path for path in (self.folder / folder).rglob("*") if path.is_file()]
        self.assertGreater(len(files), 2)
        for path in files:
            content = path.read_bytes()
            self.assertNotIn(b"canary", content, path)
            if content and path.name.split(".part-")[0] not in ALWAYS_READABLE:
                self.assertRegex(content[:30], b"^starling (sealed|passphrase)", path)

    def records(self, file, kind):
        lines = (self.folder / file).read_text("utf-8").splitlines()
        return [one for one in map(json.loads, lines) if one["type"] == kind]

    def status(self, *words, status=1):
        return json.loads(self.call("verify", "--json", *words, status=status).stdout)["status"]


class Encryption(Compliance):
    def test_no_file_has_plaintext_and_decryption_gives_those_of_a_plain_run(self):
        (self.folder / "run").mkdir()
        (self.folder / "tmp").mkdir()
        done = self.call("run", "small.yaml", "--report", "run", "--json", "run/a.json",
                         *CHECKPOINT, "--virtual-time", TMPDIR=str(self.folder / "tmp"))
        self.assertIn("`starling decrypt run --key ", done.stderr)
        self.assertIn("`starling expire run`", done.stderr)
        self.assertNotIn("warning", done.stderr)
        self.assert_encrypted("run")
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])
        self.call("run", "plain.yaml", "--report", "plain", "--virtual-time")
        self.call("decrypt", "run", "--key", "files.key", "-o", "out")
        self.assertEqual((self.folder / "out").stat().st_mode & 0o777, 0o700)
        model = (self.folder / "out/model.safetensors").read_bytes()
        self.assertIn(b"canary", model)
        self.assertEqual(model, (self.folder / "plain/model.safetensors").read_bytes())
        self.assertEqual(
            self.call("decrypt", "run/a.json", "--key", "files.key", "-o", "/dev/stdout").stdout,
            (self.folder / "out/run.json").read_text("utf-8"))
        self.call("report", "out")
        self.call("predict", "out", "canary.csv")
        self.call("run", "plain.yaml", "--report", "signed")
        self.assertIn("reports as altered",
                      self.call("predict", "signed", "canary.csv", "-o", "signed/p.csv").stderr)
        self.assertIn("the run is over",
                      self.call("run", "small.yaml", "--report", "run", "--skip-finished").stderr)
        for words in (["report", "run"], ["predict", "run", "canary.csv"],
                      ["export", "run", "-o", "a.onnx"],
                      ["run", "plain.yaml", "--start-from", "run"]):
            self.refused(*words, says="`starling decrypt run --key FILE -o OUT`")

    def test_every_change_is_found_without_the_key(self):
        self.call("run", "small.yaml", "--report", "run")
        self.assertIn("was not checked", self.call("verify", "run").stdout)
        encrypted = len(list((self.folder / "run").iterdir())) - 2  # the manifest and the heads
        self.assertIn(f"{encrypted} files were decrypted",
                      self.call("verify", "run", "--key", "files.key").stdout)
        for path in sorted((self.folder / "run").iterdir()):
            whole = path.read_bytes()
            path.write_bytes(whole[:-9] + bytes([whole[-9] ^ 1]) + whole[-8:])
            self.assertEqual(self.status("run"), "altered", path)
            self.call("decrypt", "run", "--key", "files.key", "-o", f"out-{path.name}", status=1)
            path.write_bytes(whole)

    def test_a_killed_run_leaves_no_plaintext_and_resumes(self):
        words = "run", "small.yaml", "--report", "run", *CHECKPOINT
        with self.started(*words, "--set", "rounds.max=1000000") as process:
            self.wait_for_line(process, "round 20/")
            process.kill()
        self.assert_encrypted("run")
        self.assertEqual(self.status("run"), "unfinished")
        last = len(self.records(f"run/{LOG}", "round")) + 3
        self.call(*words, "--set", f"rounds.max={last}", "--resume", "run/state")
        self.call("verify", "run", "--key", "files.key")
        self.call("decrypt", "run", "--key", "files.key", "-o", "out")
        self.assertEqual({one["round"] for one in self.records(f"out/{DECRYPTED_LOG}", "round")},
                         set(range(1, last + 1)))

    def test_a_passphrase_works_like_a_key(self):
        (self.folder / self.write("words", "correct horse\n")).chmod(0o600)
        words = ("run", "plain.yaml", "--report", "run", *CHECKPOINT, "--set",
                 "compliance.encrypt=true", "--set", "compliance.passphrase=words")
        self.call(*words)
        self.call(*words, "--set", "rounds.max=6", "--resume", "run/state")
        self.assert_encrypted("run")
        self.refused("report", "run", says="--passphrase FILE")
        self.call("decrypt", "run", "--passphrase", "words", "-o", "out")
        self.assertEqual(len(self.records(f"out/{DECRYPTED_LOG}", "start")), 2)

    def test_wrong_keys_and_outputs_are_rejected(self):
        self.call("run", "small.yaml", "--report", "run")
        self.call("keygen", "--checkpoint", "-o", "other.key")
        self.refused("verify", "run", "--key", "other.key", says="another key")
        self.refused("decrypt", "run", "--key", "other.key", "-o", "out", says="another key")
        self.assertFalse((self.folder / "out").exists())
        self.refused("decrypt", "run", "-o", "out", says="--key or --passphrase")
        key = "--key", "files.key"
        self.refused("decrypt", "run", *key, "-o", "run/out", says="outside")
        self.refused("decrypt", "run", *key, "-o", ".", says="not empty")
        self.refused("decrypt", "run/run.json", *key, "-o", "files.key", says="is an input")
        self.refused("decrypt", "canary.csv", *key, "-o", "out", says="not encrypted")

    def test_commands_that_cannot_keep_the_promise_reject_it(self):
        self.refused("run", "small.yaml", "--no-report", says=("compliance.log_access", "--report"))
        self.refused("sweep", "small.yaml", "--over", "swarm.seed=1,2", says="compliance.encrypt")
        self.write("fleet.yaml", "swarm: small.yaml\n"
                   "hosts: [{name: a, at: here, directory: a, key: a.key}]\n")
        self.refused("up", "fleet.yaml", says="compliance.encrypt")


class Access(Compliance):
    def test_each_use_of_the_data_is_logged_without_counting_rows(self):
        self.call("run", "plain.yaml", "--report", "run", "--set", "compliance.log_access=true",
                  "--set", "evaluation.every=3")
        records = self.records(f"run/{LOG}", "access")
        self.assertEqual(
            [(one["purpose"], one["use"], one.get("round")) for one in records],
            [("load", "train", None), ("load", "test", None), ("train", "train", 1),
             ("train", "train", 2), ("train", "train", 3), ("evaluate", "test", 3),
             ("train", "train", 4), ("evaluate", "test", 4), ("evaluate", "test", None)])
        for one in records:
            self.assertTrue((self.folder / "canary.csv").samefile(one["source"]))
            self.assertTrue(one["user"].endswith(f" ({os.geteuid()})"))
            self.assertLessEqual(set(one), {"index", "type", "time_us", "salt", "user", "process",
                                            "source", "use", "purpose", "round"})
        self.call("run", "plain.yaml", "--report", "plain")
        self.assertEqual(self.records(f"plain/{LOG}", "access"), [])

    def test_commands_outside_a_run_add_to_a_log_of_their_own(self):
        self.call("run", "plain.yaml", "--report", "run", "--set", "compliance.log_access=true")
        self.call("predict", "run/", "canary.csv")
        self.call("evaluate", "run/model.safetensors", "canary.csv")
        records = self.records(f"run.access/{LOG}", "access")
        self.assertEqual([one["purpose"] for one in records], ["predict", "evaluate"])
        self.assertTrue((self.folder / "canary.csv").samefile(records[0]["source"]))
        self.call("verify", "run")
        self.call("verify", "run.access")
        log = self.folder / "run.access" / LOG
        log.write_text(log.read_text().replace("predict", "load"))
        for _ in "changed", "deleted":
            self.refused("predict", "run", "canary.csv", says="it was altered")
            self.assertEqual(self.status("run.access"), "altered")
            log.unlink(missing_ok=True)

        self.call("run", "small.yaml", "--report", "sealed")
        self.call("decrypt", "sealed", "--key=files.key", "-o", "readable")
        self.call("predict", "readable", "canary.csv")
        self.assertEqual(len(self.records(f"readable.access/{LOG}", "access")), 1)

        self.call("describe", "small.yaml")
        self.assert_encrypted("small.yaml.access")
        self.assertIn('"purpose":"load"', self.call(
            "decrypt", f"small.yaml.access/{LOG}", "--key=files.key", "-o", "/dev/stdout").stdout)

    def test_a_use_that_cannot_be_logged_is_rejected(self):
        self.call("run", "plain.yaml", "--report", "run", "--set", "compliance.log_access=true")
        self.write("run.access", "")
        for command in "predict", "evaluate":
            self.refused(command, "run", "canary.csv", says=("cannot be logged", "--access-log"))
        for folder, why in (("run.access", "cannot be created"), ("run", "holds other files")):
            self.refused("predict", "run", "canary.csv", "--access-log", folder, says=why)
        self.call("verify", "run")

    def test_commands_that_log_at_once_lose_no_record(self):
        self.call("run", "plain.yaml", "--report", "run")
        self.call("predict", "run", "canary.csv")
        self.assertFalse((self.folder / "run.access").exists())
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda _: self.call("predict", "run", "canary.csv", "--access-log=uses"),
                          range(8)))
        self.assertEqual(len(self.records(f"uses/{LOG}", "access")), 8)
        self.call("verify", "uses")


class Retention(Compliance):
    def test_a_fresh_run_stays_and_files_outside_it_are_named(self):
        done = self.call("run", "small.yaml", "--report", "runs/new", "--json", "a.json")
        self.assertIn("warning: compliance.retention_days does not cover --json", done.stderr)
        self.call("run", "plain.yaml", "--report", "runs/plain")
        self.assertRegex(self.call("expire", "runs").stdout,
                         r"^runs/new: expires at .* UTC\nruns/plain: no retention\n$")
        self.assertIn("its files expire at", self.call("verify", "runs/new").stdout)
        (self.folder / "runs/new/run.json").unlink()
        self.assertEqual(self.status("runs/new"), "altered")
        self.refused("expire", "none", says="not a folder")

    def test_the_stored_sample_decrypts_and_expires_to_the_stored_record(self):
        samples = self.source / "tests/actors/audit/samples"
        shutil.copytree(samples / "encrypted1", self.folder / "runs/deep/old")
        shutil.copytree(samples / "encrypted1", self.folder / "elsewhere")
        (self.folder / "runs/link").symlink_to("../elsewhere")
        (self.folder / self.write("zero.key", f"starling-file-key 1\nsealing {'0' * 64}\n")
         ).chmod(0o600)
        self.call("decrypt", "elsewhere", "--key", "zero.key", "-o", "out")
        self.assertEqual(json.loads((self.folder / "out/run.json").read_text("utf-8"))["rounds"], 1)
        self.assertGreater((self.folder / "out/outgoing").stat().st_size, 0)

        self.assertIn("would delete run.json", self.call("expire", "runs", "--dry-run").stdout)
        self.assertIn("overdue", self.call("verify", "runs/deep/old").stdout)
        self.assertIn("deleted outgoing", self.call("expire", "runs").stdout)
        self.assertIn("already expired", self.call("expire", "runs").stdout)
        self.call("verify", "elsewhere")
        self.refused("report", "runs/deep/old", says="has expired")
        self.refused("run", "plain.yaml", "--report", "runs/deep/old", "--skip-finished",
                     says="has expired")
        witness = self.call("verify", "--json", "elsewhere").stdout
        witness = json.loads(witness)["cosignatures"][0]["witness"]
        self.assertEqual(self.status("runs/deep/old", "--witness", witness), "expired")
        self.assertEqual(self.status("runs/deep/old", "--witness", "0" * 64), "untrusted")
        old = self.folder / "runs/deep/old"
        self.assertEqual({path.name for path in old.iterdir()},
                         {EXPIRY, "manifest.dsse.json", "tree-heads.json"})
        shutil.copy(samples / "expiry1.json", old / EXPIRY)
        self.assertEqual(self.status("runs/deep/old"), "expired")


class TwoHosts(Compliance):
    def test_a_host_encrypts_its_evidence_and_outgoing_log_and_the_other_need_not(self):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)])
        self.addCleanup(fleet.close)
        fleet.write(SWARM + "aggregation: {rule: trimmed_mean, byzantine: 1, detect: distance}\n"
                    "adversaries: {count: 1, attack: sign_flip, scale: 40}\nhosts:\n")
        fleet.flags["a"] = ["--report", "a", "--evidence", "a/evidence", "--outgoing", "a/outgoing"]
        for setting in "encrypt=true", "key=files.key", "log_access=true", "retention_days=1":
            fleet.flags["a"] += ["--set", f"compliance.{setting}"]
        fleet.flags["b"] = ["--report", "b"]
        fleet.start()
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a"))
        self.assert_encrypted("a")
        self.call("verify", "a", "--signer", fleet.peers[0], "--witness", fleet.peers[1],
                  "--witness-dir", "b")
        self.call("decrypt", "a", "--key", "files.key", "-o", "out")
        self.assertEqual(json.loads((self.folder / "out/run.json").read_text("utf-8"))["rounds"], 4)
        self.assertGreater((self.folder / "out/outgoing").stat().st_size, 100)
        self.assertEqual({one["host"] for one in self.records(f"out/{DECRYPTED_LOG}", "access")},
                         {"a"})
        name = next((self.folder / "a/evidence").iterdir()).name
        self.refused("evidence", f"a/evidence/{name}", says="starling decrypt")
        self.assertIn(fleet.peers[1], self.call("evidence", f"out/evidence/{name}").stdout)
        retention = self.records(f"a/{LOG}", "retention")[-1]
        self.assertEqual(retention["evidence"], "evidence/")
        self.assertIn("outgoing", retention["files"])


if __name__ == "__main__":
    cli_test.Cli.starling, cli_test.Cli.source = (
        pathlib.Path(word).resolve() for word in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
