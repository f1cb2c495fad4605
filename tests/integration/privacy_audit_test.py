#!/usr/bin/env python3
"""`starling privacy audit` accepts a true epsilon, and refutes it with too little noise.

Usage: privacy_audit_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

SWARM = """\
swarm: {nodes: 2, seed: 1}
rounds: {max: 4}
model: {kind: mlp, layers: [auto, 80, auto]}
strategy: {kind: sgd, learning_rate: 0.01, local_steps: 1}
data: {kind: csv, path: rows.csv}
privacy:
  epsilon: 1
  sample_rate: 1
  rows: 10
  ledger: spent.ledger
  danger_seeded_noise: true
  classes: [a, b]
  columns: [%s]
""" % ", ".join(f"{{name: x{k}}}" for k in range(50))


class Audit(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "swarm.yaml").write_text(SWARM)
        rows = [",".join([*(f"x{k}" for k in range(50)), "label"])]
        rows += [",".join([*(str(i * k % 3) for k in range(50)), "ab"[i % 2]]) for i in range(20)]
        (self.folder / "rows.csv").write_text("\n".join(rows) + "\n")

    def audit(self, *flags):
        return subprocess.run([STARLING, "privacy", "audit", "swarm.yaml", *flags], cwd=self.folder,
                              capture_output=True, text=True, check=False, timeout=120)

    def test_a_true_epsilon_is_not_refuted_and_no_ledger_is_charged(self):
        done = self.audit("--json", "--canaries", "4000")
        self.assertEqual(done.returncode, 0, done.stderr)
        result = json.loads(done.stdout)
        self.assertEqual((result["canaries"], result["guesses"]), (4000, 200))
        self.assertAlmostEqual(result["epsilon"], 1, delta=0.01)
        self.assertLessEqual(result["epsilon_lower_bound"], 1)
        self.assertFalse(result["refuted"])
        self.assertFalse((self.folder / "spent.ledger").exists())

    def test_a_quarter_of_the_noise_is_found(self):
        done = self.audit("--noise-scale", "0.25")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("is refuted", done.stdout)

    def test_wrong_arguments_are_named(self):
        for flags, word in ((["--noise-scale", "nan"], "--noise-scale"),
                            (["--noise-scale", "2"], "--noise-scale"),
                            (["--canaries", "1"], "--canaries"),
                            (["--set", "privacy.epsilon=0"], "privacy.epsilon")):
            done = self.audit(*flags)
            self.assertEqual(done.returncode, 2, flags)
            self.assertIn(word, done.stderr)


if __name__ == "__main__":
    STARLING = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
