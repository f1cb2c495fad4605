#!/usr/bin/env python3
"""`starling simulate`: a few hundred seeds keep all invariants, and each seed can be repeated.

Usage: simulate_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

SEEDS = 300
FAULTS = {"absence", "byzantine", "crash_in_round", "crash_on_message", "delay", "duplication",
          "host_kill", "host_leave", "host_partition", "host_restart", "host_resume",
          "host_suspend", "loss", "partition", "reordering", "replay", "resume", "slow_node",
          "ban", "clock_jump", "full_disk", "slow_links", "host_stop", "host_move", "host_replace",
          "host_remove"}
RARE_FAULTS = {"host_add", "lost_ledger"}


def catches_interrupts(pid):
    status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
    caught = int(status.split("SigCgt:")[1].split()[0], 16)
    return caught >> (signal.SIGINT - 1) & 1 == 1


class Simulate(unittest.TestCase):
    starling = None

    def call(self, *words, status=0, folder=None):
        done = subprocess.run([self.starling, "simulate", *words], text=True, capture_output=True,
                              check=False, timeout=800, cwd=folder)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout if status == 0 else done.stderr

    def test_hundreds_of_seeds_test_every_invariant_and_violate_none(self):
        summary = json.loads(self.call("--seeds", str(SEEDS), "--timeout", "10min", "--json"))
        self.assertEqual((summary["seeds"], summary["failures"]), (SEEDS, []))
        self.assertEqual(set(summary["faults"]) - RARE_FAULTS, FAULTS)
        self.assertLessEqual({"hosts", "vote", "secure", "shared_noise", "private_rows",
                              "private_members"}, set(summary["features"]))
        for name, counts in summary["invariants"].items():
            self.assertGreater(counts["seeds"], 0, name)
        self.assertGreater(summary["redrawn"]["compatibility_table"], 0)
        self.assertGreater(summary["outcomes"]["rounds_done"], SEEDS // 2)

    def test_a_seed_is_the_same_alone_and_in_a_range(self):
        both = json.loads(self.call("--first-seed", "7", "--seeds", "2", "--json"))
        alone = [json.loads(self.call("--seed", seed, "--json")) for seed in ("7", "8")]
        for name, counts in both["invariants"].items():
            self.assertEqual(counts["checks"],
                             sum(one["invariants"][name]["checks"] for one in alone))
        self.assertNotEqual(alone[0]["trace"], alone[1]["trace"])
        text = self.call("--seed", "7")
        self.assertTrue(text.startswith("seed 7 passed\n"), text)
        self.assertIn(alone[0]["trace"], text)

    def test_the_swarm_file_of_a_seed_runs(self):
        with tempfile.TemporaryDirectory(prefix="starling-simulate-test-") as folder:
            for seed in ("1", "2", "3"):
                path = pathlib.Path(folder) / f"{seed}.yaml"
                text = self.call("--seed", seed, "--swarm-file", folder=folder)
                path.write_text(text, encoding="utf-8")
                done = subprocess.run([self.starling, "run", path, "--virtual-time"], text=True,
                                      capture_output=True, check=False, timeout=120, cwd=folder)
                self.assertIn(done.returncode, (0, 1), done.stderr)  # faults may cost its quorum

    def test_a_time_limit_ends_it(self):
        done = subprocess.run([self.starling, "simulate", "--for", "1s", "--json"], text=True,
                              capture_output=True, check=False, timeout=120)
        summary = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0 if summary["seeds"] > 0 else 1, done.stderr)

    def test_an_interrupted_run_prints_its_summary(self):
        with subprocess.Popen([self.starling, "simulate", "--for", "1h"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            while process.poll() is None and not catches_interrupts(process.pid):
                os.sched_yield()
            process.send_signal(signal.SIGINT)
            out, err = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 1)
        self.assertRegex(out, r"\d+ seeds?, 0 failed\n$")
        self.assertIn("interrupted", err)

    def test_wrong_options_are_rejected(self):
        for words, says in ((["--seeds", "0"], "is not a whole number from 1 to"),
                            (["--seed", "-1"], "--seed"),
                            (["--for", "5"], "accepted: a duration such as 90s or 1h"),
                            (["--timeout", "0s"], "it must be above zero"),
                            (["--seed", "1", "--seeds", "2"], "--seeds"),
                            (["--swarm-file"], "--seed")):
            with self.subTest(words):
                self.assertIn(says, self.call(*words, status=2))


if __name__ == "__main__":
    Simulate.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
