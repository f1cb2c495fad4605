#!/usr/bin/env python3
"""A run directory verifies offline, and every change to it is found, also one by its author.

Usage: verify_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import base64
import hashlib
import json
import pathlib
import shutil
import subprocess
import sys
import unittest

import cli_test
import hosts

LOG, HEADS, MANIFEST = "audit-log.jsonl", "tree-heads.json", "manifest.dsse.json"
SWARM = """\
swarm: {name: audited, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 5, deadline: 30s}
model: {kind: softmax}
strategy: {kind: sgd, batch: 8, local_steps: 1}
data: {kind: digits, samples: 200, side: 8}
"""


def root_of(records):
    """RFC 9162, section 2.1.1."""
    if len(records) == 1:
        return hashlib.sha256(b"\0" + records[0]).digest()
    left = 1 << (len(records) - 1).bit_length() - 1
    return hashlib.sha256(b"\1" + root_of(records[:left]) + root_of(records[left:])).digest()


def encoded(data):
    return base64.b64encode(data).decode()


class Author:
    """Signs a directory again with a host's key. It follows the reference and uses OpenSSL."""

    def __init__(self, key_file, folder):
        seed = key_file.read_text().split("\nsigning ")[1].split()[0]
        self.key, self.folder = key_file.with_suffix(".der"), folder
        self.key.write_bytes(bytes.fromhex("302e020100300506032b657004220420" + seed))
        self.heads = json.loads((folder / HEADS).read_text())

    def sign(self, message):
        text = self.key.with_suffix(".message")
        text.write_bytes(message)
        return subprocess.run(["openssl", "pkeyutl", "-sign", "-rawin", "-keyform", "DER", "-inkey",
                               self.key, "-in", text], check=True, capture_output=True).stdout

    def signature_line(self, name, kind, message, stamp=b""):
        public = bytes.fromhex(self.heads["own"]["key"])
        key_id = hashlib.sha256(name.encode() + b"\n" + kind + public).digest()[:4]
        return f"\u2014 {name} {encoded(key_id + stamp + self.sign(message.encode()))}\n"

    def sign_log(self, cosigned):
        records = (self.folder / LOG).read_bytes().splitlines()
        origin = self.heads["own"]["note"].split("\n")[0]
        body = f"{origin}\n{len(records)}\n{encoded(root_of(records))}\n"
        own = {**self.heads["own"], "note": f"{body}\n" + self.signature_line(origin, b"\1", body)}
        (self.folder / HEADS).write_text(
            json.dumps({**self.heads, "own": own, "cosigned": cosigned}))
        return own["note"]

    def sign_manifest(self):
        envelope = json.loads((self.folder / MANIFEST).read_text())
        statement = json.loads(base64.b64decode(envelope["payload"]))
        for one in statement["subject"]:
            content = (self.folder / one["name"]).read_bytes()
            one.update(digest={"sha256": hashlib.sha256(content).hexdigest()},
                       annotations={"size": len(content)})
        payload, kind = json.dumps(statement).encode(), envelope["payloadType"].encode()
        envelope["payload"] = encoded(payload)
        envelope["signatures"][0]["sig"] = encoded(
            self.sign(b"DSSEv1 %d %s %d %s" % (len(kind), kind, len(payload), payload)))
        (self.folder / MANIFEST).write_text(json.dumps(envelope, separators=(",", ":")) + "\n")


class Verify(cli_test.Cli):
    def setUp(self):
        super().setUp()
        self.write("small.yaml", SWARM)

    def finds(self, file, *words, status="altered"):
        done = self.call("verify", "--json", *words, status=1)
        found = json.loads(done.stdout)
        self.assertEqual(found["status"], status, found)
        self.assertIn(file, [one["file"] for one in found["problems"]])

    def records(self, folder, kind):
        lines = (self.folder / folder / LOG).read_text("utf-8").splitlines()
        return [one for one in map(json.loads, lines) if one["type"] == kind]


class OneProcess(Verify):
    def test_each_changed_truncated_missing_or_added_file_is_named(self):
        peer = self.call("keygen", "-o", "own.key").stdout.strip()
        (self.folder / "run").mkdir()
        self.call("run", "small.yaml", "--report", "run", "--key", "own.key", "--json", "run/a")
        self.assertIn("integrity only", self.call("verify", "run").stdout)
        self.assertNotIn("integrity only", self.call("verify", "run", "--signer", peer).stdout)
        self.finds(MANIFEST, "run", "--signer", "0" * 64, status="untrusted")
        for path in sorted((self.folder / "run").iterdir()):
            whole = path.read_bytes()
            half = len(whole) // 2
            for changed in whole[:half] + bytes([whole[half] ^ 1]) + whole[half + 1:], whole[:-1]:
                path.write_bytes(changed)
                self.finds(path.name, "run")
            path.unlink()
            self.finds(path.name, "run")
            path.write_bytes(whole)
        self.write("run/more", "")
        self.assertIn("more: added", self.call("verify", "run", status=1).stderr)

    def test_the_log_has_the_configuration_the_data_the_rounds_and_the_decisions(self):
        self.call("run", "small.yaml", "--report", "run", "--set", "swarm.nodes=5", "--set",
                  "adversaries.count=1", "--set", "aggregation.rule=krum")
        self.call("run", "small.yaml", "--report", "again")
        result = json.loads((self.folder / "run/run.json").read_text("utf-8"))
        self.assertEqual(self.records("run", "start")[0]["configuration"],
                         (self.folder / "run/swarm.yaml").read_text("utf-8"))
        rounds = self.records("run", "round")
        self.assertEqual([(one["round"], one["participants"]) for one in rounds],
                         [(number, "0-4") for number in range(1, 6)])
        self.assertEqual(rounds[-1]["model_hash"], result["model_hash"])
        summary = (self.folder / "run/audit.jsonl").read_text("utf-8").splitlines()
        self.assertEqual([dict(list(one.items())[4:]) for one in self.records("run", "decision")],
                         [json.loads(line) for line in summary])
        commitments = {one["commitment"] for run in ("run", "again")
                       for one in self.records(run, "data")}
        self.assertEqual(len(commitments), 4)  # the same data, with other salts

    def test_report_rejects_altered_inputs_and_keeps_a_directory_verifiable(self):
        for name in "run", "other":
            self.call("run", "small.yaml", "--report", name)
        for words in ["--compare", "other"], []:
            self.call("report", "run", *words)
            self.call("verify", "run")
        result = self.folder / "other/run.json"
        result.write_text(result.read_text("utf-8").replace("audited", "Audited"), "utf-8")
        self.refused("report", "other", says="other/run.json does not verify")
        self.refused("report", "run", "--compare", "other", says="other/run.json does not verify")
        for name in LOG, HEADS, MANIFEST:  # as an earlier release wrote it
            (self.folder / "other" / name).unlink()
        self.call("report", "other")
        self.assertIn("has no manifest", self.call("verify", "other", status=1).stderr)

    def test_a_killed_run_is_unfinished_and_its_log_goes_on_when_it_resumes(self):
        (self.folder / "run").mkdir()
        words = ("run", "small.yaml", "--report", "run", "--set", "checkpoint.every=2", "--set",
                 "checkpoint.path=run/state", "--set", "faults.work=20ms", "--progress", "0")
        with self.started(*words, "--set", "rounds.max=100000") as process:
            self.wait_for_line(process, "round 5/")
            while not (self.folder / "run" / HEADS).exists():
                self.wait_for_line(process, "round ")
            process.kill()
        self.assertIn("unfinished", self.call("verify", "run", status=1).stdout)
        before = (self.folder / "run" / LOG).read_bytes()
        (self.folder / "run" / LOG).write_bytes(before.replace(b"audited", b"Audited"))
        self.finds(LOG, "run")
        (self.folder / "run" / LOG).write_bytes(before)
        last = self.records("run", "round")[-1]["round"] + 3
        self.call(*words, "--set", f"rounds.max={last}", "--resume", "run/state")
        self.call("verify", "run")
        self.assertTrue((self.folder / "run" / LOG).read_bytes().startswith(before))
        self.assertEqual({one["round"] for one in self.records("run", "round")},
                         set(range(1, last + 1)))

    def test_a_sweep_is_signed_with_all_its_runs(self):
        peer = self.call("keygen", "-o", "own.key").stdout.strip()
        self.call("sweep", "small.yaml", "--over", "swarm.seed=1,2", "--report", "all", "--key",
                  "own.key")
        self.call("report", "all/1", "--compare", "all/2")
        for folder in "all", "all/2":
            self.call("verify", folder, "--signer", peer)
        self.write("all/2/rounds.csv", "")
        self.finds("2/rounds.csv", "all")

    def test_output_that_is_redirected_into_the_directory_is_named_as_not_covered(self):
        (self.folder / "run").mkdir()
        with open(self.folder / "run/out.txt", "w", encoding="utf-8") as out:
            subprocess.run([self.starling, "run", "small.yaml", "--report", "run"], stdout=out,
                           stderr=out, cwd=self.folder, check=True, timeout=cli_test.SECONDS_MAX)
        self.assertIn("out.txt is not covered", self.call("verify", "run").stdout)

    def test_options_that_can_have_no_effect_are_rejected(self):
        self.refused("run", "small.yaml", "--key", "own.key", "--no-report",
                     says="--key: there is no report")
        self.refused("run", "small.yaml", "--key", "own.key", "--report", "run", says="own.key")
        self.assertFalse((self.folder / "run").exists())
        self.refused("verify", "small.yaml", "--json", says="need a run folder")
        self.refused("verify", ".", "--witness", "b", says="not a peer id")


class ThreeHosts(Verify):
    def fleet(self, reports="abc", swarm=SWARM):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(3)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        # A killed host is waited for.
        fleet.write(swarm + "hosts:\n  silence_max: 120s\n  continue_with: quorum\n")
        for name in reports:
            fleet.flags[name] = ["--report", name, "--outgoing", f"{name}.out"]
        return fleet

    def ends(self, fleet):
        self.assertEqual(fleet.wait(), dict.fromkeys("abc", 0), fleet.log("c"))

    @staticmethod
    def trust(fleet, name):
        return [word for other, peer in zip(fleet.names, fleet.peers)
                for word in ("--signer" if other == name else "--witness", peer)]

    def test_each_log_is_cosigned_and_its_author_cannot_sign_another_history(self):
        fleet = self.fleet(reports="ab")  # c keeps no log, and is a witness all the same
        fleet.start()
        self.ends(fleet)
        self.call("verify", "a", *self.trust(fleet, "a"), "--witness-dir", "b")
        self.call("verify", "b", *self.trust(fleet, "b"), "--witness-dir", "a")
        shutil.copytree(self.folder / "a", self.folder / "forged")
        author = Author(self.folder / "a.key", self.folder / "forged")
        cosigned = author.heads["cosigned"]
        self.assertEqual(author.sign_log(cosigned), author.heads["own"]["note"])
        author.sign_manifest()
        self.call("verify", "forged", *self.trust(fleet, "a"))

        self.write("forged/rounds.csv", "round,loss\n1,0\n")
        author.sign_manifest()
        self.finds("rounds.csv", "forged", *self.trust(fleet, "a"))

        shutil.copy(self.folder / "a/rounds.csv", self.folder / "forged")
        log = self.folder / "forged" / LOG
        log.write_bytes(log.read_bytes().replace(b'"0-2"', b'"0-1"', 1))
        author.sign_log(cosigned)
        author.sign_manifest()
        self.finds(LOG, "forged")
        author.sign_log([])
        author.sign_manifest()
        self.call("verify", "forged", "--signer", fleet.peers[0])
        self.finds(LOG, "forged", *self.trust(fleet, "a"), status="untrusted")
        self.finds(LOG, "forged", "--witness-dir", "b")

    def test_a_cosignature_is_what_the_specification_says(self):
        fleet = self.fleet(reports="ab")
        fleet.start()
        self.ends(fleet)
        witness = Author(self.folder / "b.key", self.folder / "b")
        note, = (one["note"] for one in json.loads((self.folder / "a" / HEADS).read_text())
                 ["cosigned"] if one["key"] == witness.heads["own"]["key"])
        body, line = note.split("\n\n")[0] + "\n", note.splitlines(keepends=True)[-1]
        stamp = base64.b64decode(line.split()[-1])[4:12]
        message = f"cosignature/v1\ntime {int.from_bytes(stamp, 'big')}\n{body}"
        self.assertEqual(line, witness.signature_line(f"starling/{fleet.peers[1]}", b"\4", message,
                                                      stamp))

    def restart(self, rewrite):
        """Kills c once a and b have cosigned its log, and starts it again."""
        fleet = self.fleet(swarm=SWARM.replace("max: 5", "max: 100") + "faults: {work: 20ms}\n")
        heads = self.folder / "c" / HEADS
        fleet.start()
        self.assertTrue(fleet.wait_for_line("c", lambda line: line.startswith("round ") and (
            heads.exists() and len(json.loads(heads.read_text())["cosigned"]) == 2)))
        fleet.kill("c")
        self.assertIn("unfinished", self.call("verify", "c", "--witness-dir", "a", status=1).stdout)
        if rewrite:
            log = self.folder / "c" / LOG
            log.write_bytes(log.read_bytes().replace(b"audited", b"Audited"))
            Author(self.folder / "c.key", self.folder / "c").sign_log([])
        fleet.start("c")
        self.ends(fleet)
        return fleet

    def test_a_host_that_is_killed_continues_its_log_with_the_same_witnesses(self):
        fleet = self.restart(rewrite=False)
        self.assertEqual(len(self.records("c", "start")), 2)
        for name in "abc":
            self.call("verify", name, *self.trust(fleet, name))

    def test_witnesses_keep_and_report_the_proof_of_a_fork(self):
        fleet = self.restart(rewrite=True)
        for name in "ab":
            self.assertIn("host c: its audit log has forked", fleet.log(name))
            self.assertIn(f"fork: {fleet.peers[2]}", self.call("verify", name).stdout)
            self.assertEqual(self.records(name, "witness")[0]["host"], "c")
        self.assertIn("declines to cosign", fleet.log("c"))
        self.finds(LOG, "c", *self.trust(fleet, "c"), status="untrusted")
        self.finds(LOG, "c", "--witness-dir", "a")


if __name__ == "__main__":
    cli_test.Cli.starling, cli_test.Cli.source = (
        pathlib.Path(word).resolve() for word in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
