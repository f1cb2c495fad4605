#!/usr/bin/env python3
"""`starling job simulate` reports its outcome by exit status, and a seed repeats its trace.

Usage: job_simulation_test.py STARLING [UNITTEST OPTION]…
"""
import json
import subprocess
import sys
import unittest


class JobSimulation(unittest.TestCase):
    starling = None

    def simulate(self, *words, status=0):
        done = subprocess.run(
            [self.starling, "job", "simulate", "--jobs=3", "--workers=2", "--json", *words],
            capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def test_right_results_give_status_0(self):
        outcome = json.loads(self.simulate().stdout)
        self.assertEqual((outcome["right"], outcome["wrong"], outcome["failed"]), (3, 0, 0))

    def test_wrong_results_give_status_1(self):
        done = self.simulate("--liars=2", "--lie-rate=1", status=1)
        self.assertEqual(json.loads(done.stdout)["wrong"], 3)
        self.assertIn("not every job has the right result", done.stderr)

    def test_bad_options_give_status_2(self):
        done = self.simulate("--liars=3", status=2)
        self.assertEqual(done.stdout, "")
        self.assertIn("liars must not exceed the number of workers, 2", done.stderr)

    def test_a_seed_repeats_its_trace_and_another_seed_has_another(self):
        first, again, other = (
            json.loads(self.simulate("--loss=0.05", f"--seed={seed}").stdout)["trace"]
            for seed in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)


if __name__ == "__main__":
    JobSimulation.starling = sys.argv.pop(1)
    unittest.main()
