#!/usr/bin/env python3
"""`starling run FILE` leaves a folder, and the same command begins or continues.

Usage: continuing_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import re
import signal
import stat
import subprocess
import sys
import tempfile
import unittest

SWARM = """swarm: {nodes: 3}
topology: {kind: star}
rounds: {max: 40}
model: {kind: softmax}
data: {kind: digits, samples: 300, side: 8}
faults: {work: 15ms}
"""
MEMBER_PRIVACY = "--set=privacy.epsilon=8", "--set=privacy.unit=member"


class Continuing(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "s.yaml").write_text(SWARM)

    def call(self, *words, status=0, **how):
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, timeout=60,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, **how)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def train(self, *words, **how):
        return self.call("run", "s.yaml", "--threads=1", *words, **how)

    def begin(self, *words):
        """Returns a process that has closed round 10, and would need long for the rest."""
        process = subprocess.Popen(
            [self.starling, "run", "s.yaml", "--threads=1", "--progress=0", *words],
            cwd=self.folder, text=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        self.addCleanup(process.kill)
        self.assertTrue(any(re.match(r"round +10\b", line) for line in process.stderr))
        return process

    def end(self, process, how=signal.SIGTERM):
        process.send_signal(how)
        process.communicate(timeout=60)

    def stopped(self, *words, how=signal.SIGTERM):
        self.end(self.begin("--set=rounds.max=4000", *words), how)

    def result(self, name="s"):
        return json.loads((self.folder / "runs" / name / "run.json").read_text())

    def folders(self):
        return sorted(one.name for one in (self.folder / "runs").iterdir())

    def rounds_after_stop(self):
        return f"--set=rounds.max={self.result()['rounds'] + 3}"

    def test_start_from_begins_a_new_run_and_is_never_ignored(self):
        for name, rounds in ("one", 2), ("other", 3):
            self.train(f"--set=rounds.max={rounds}", f"--report={name}")
        self.stopped("--report=out")
        self.stopped("--report=out", "--start-from=one")
        result = json.loads((self.folder / "out/run.json").read_text())
        self.assertEqual(result["per_round"][0]["round"], 1)
        words = "--report=out", f"--set=rounds.max={result['rounds'] + 2}"
        self.assertIn("began with another model",
                      self.train(*words, "--start-from=other", status=2))
        self.assertIn("continues after round", self.train(*words, "--start-from=one"))

    def test_a_new_run_keeps_no_rounds_of_the_earlier_one(self):
        self.stopped("--report=out")
        rounds = json.loads((self.folder / "out/run.json").read_text())["rounds"]
        self.train("--report=out", f"--set=rounds.max={rounds + 2}")
        self.train("--report=out", "--set=rounds.max=2")
        self.assertEqual([str(one.relative_to(self.folder))
                          for one in self.folder.glob("out*/rounds.csv.*")], ["out.1/rounds.csv.1"])
        self.call("verify", "out.1")

    def test_a_stopped_run_continues_to_the_bit_and_a_finished_one_begins_anew(self):
        self.stopped("--set=evaluation.every=0")
        stopped = self.result()
        self.assertGreater(stopped["accuracy"], 0.2)
        self.assertTrue((self.folder / "runs/s/model.safetensors").exists())
        self.call("verify", "runs/s")
        rounds = self.rounds_after_stop()
        self.train(rounds)
        self.assertEqual(self.result()["per_round"][0]["round"], stopped["rounds"] + 1)
        self.assertFalse((self.folder / "runs/s/unfinished").exists())
        self.call("verify", "runs/s")
        self.train(rounds)
        self.assertEqual(self.folders(), ["s", "s-2"])
        self.assertEqual(self.result("s-2")["per_round"][0]["round"], 1)
        self.assertEqual(self.result("s-2")["model_hash"], self.result()["model_hash"])

    def test_a_kill_loses_one_interval(self):
        self.stopped("--set=checkpoint.interval=0s", how=signal.SIGKILL)
        self.assertIn("continues after round", self.train("--set=rounds.max=60"))
        self.assertGreater(self.result()["per_round"][0]["round"], 1)

    def test_another_rate_is_recorded_and_another_model_is_rejected(self):
        self.stopped("--set=strategy.learning_rate=0.2")
        after, rounds = self.result()["rounds"], self.rounds_after_stop()
        self.assertIn("differs in strategy.batch",
                      self.train(rounds, "--set=strategy.batch=7", status=2))
        self.assertIn("rounds.max is 3", self.train("--set=rounds.max=3", status=2))
        self.train(rounds, "--set=strategy.learning_rate=0.05", "--set=rounds.deadline=9s")
        self.assertEqual(self.result()["per_round"][0]["round"], after + 1)
        changes = (self.folder / "runs/s/changes.txt").read_text()
        self.assertIn(f"after round {after}: strategy.learning_rate from 0.2 to 0.05\n", changes)
        self.assertIn(f"rounds.max from 4000 to {after + 3}\n", changes)
        self.assertIn(json.dumps(changes), (self.folder / "runs/s/audit-log.jsonl").read_text())

    def test_a_restart_keeps_the_checkpoint(self):
        self.stopped()
        self.train("--restart", "--set=rounds.max=2")
        self.assertEqual(self.result()["rounds"], 2)
        self.assertEqual(len(list(self.folder.glob("runs/s/unfinished/checkpoint.round-*"))), 1)

    def test_two_runs_at_once_have_two_folders(self):
        first = self.begin("--set=rounds.max=4000")
        self.train("--set=rounds.max=2")
        self.assertIn("another run is writing", self.train("--report=runs/s", status=2))
        self.end(first)
        self.assertEqual(self.result("s-2")["rounds"], 2)
        self.assertGreaterEqual(self.result()["rounds"], 10)

    def test_member_privacy_gets_a_key(self):
        self.end(self.begin("--set=rounds.max=80", *MEMBER_PRIVACY), signal.SIGKILL)
        state = self.folder / "runs/s/unfinished"
        self.assertEqual(stat.S_IMODE((state / "checkpoint.key").stat().st_mode), 0o600)
        self.assertNotIn(b"starling checkpoint", (state / "checkpoint").read_bytes())
        self.train("--set=rounds.max=80", *MEMBER_PRIVACY)
        self.assertGreater(self.result()["per_round"][0]["round"], 1)
        self.assertEqual(self.result()["rounds"], 80)

    def test_where_runs_cannot_be_made_the_folder_is_in_the_home(self):
        self.train("--set=rounds.max=1", "--no-report")
        (self.folder / "runs").write_text("")
        self.train("--set=rounds.max=1", env=os.environ | {"XDG_STATE_HOME": str(self.folder)})
        self.assertTrue((self.folder / "starling/runs/s/model.safetensors").exists())


if __name__ == "__main__":
    Continuing.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
