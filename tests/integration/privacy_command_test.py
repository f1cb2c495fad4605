#!/usr/bin/env python3
"""`starling privacy epsilon`, `noise` and `ledger`.

Usage: privacy_command_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

PLAN = "--sample-rate 0.033 --steps 450 --delta 1e-5"


class PrivacyCommand(unittest.TestCase):
    starling = source = None

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def call(self, words, status=0):
        done = subprocess.run([self.starling, "privacy", *words.split()], cwd=self.folder,
                              text=True, capture_output=True, check=False, timeout=60)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        self.assertEqual(done.stdout if status else done.stderr, "", words)
        return done.stderr if status else done.stdout

    def json(self, words):
        return json.loads(self.call(f"{words} --json"))

    def test_epsilon_is_that_of_the_closed_formula_and_its_text_is_rounded_up(self):
        words = "epsilon --noise 10 --sample-rate 1 --steps 100 --delta 1e-5"
        self.assertEqual(list(self.json(words)), ["epsilon"])
        self.assertAlmostEqual(self.json(words)["epsilon"], 4.377178, places=6)
        self.assertEqual(self.call(words), "epsilon 4.3772 at delta 1e-05\n")
        self.assertEqual(self.call(words.replace("100", "0100")), self.call(words))
        self.assertEqual(self.json(words.replace("100", "0")), {"epsilon": 0})
        self.assertIn("epsilon 0.0001 ", self.call(f"epsilon --noise 1e5 {PLAN}"))

    def test_noise_is_the_inverse_of_epsilon(self):
        found = self.json(f"noise --epsilon 3 {PLAN}")
        self.assertTrue(2.999 < found["epsilon"] <= 3, found)
        self.assertEqual(self.json(f"epsilon --noise {found['noise']} {PLAN}")["epsilon"],
                         found["epsilon"])
        self.assertIn(f"noise {found['noise']} gives", self.call(f"noise --epsilon 3 {PLAN}"))

    def test_invalid_values_are_named(self):
        for words, says in (
                (f"epsilon {PLAN}", "--noise is required"),
                (f"epsilon --noise 0 {PLAN}", "noise: expected a finite number above 0"),
                (f"epsilon --noise nan {PLAN}", "noise: expected"),
                (f"epsilon --noise 1,5 {PLAN}", "--noise"),
                ("epsilon --noise 1 " + PLAN.replace("0.033", "33"), "sample rate: expected"),
                ("epsilon --noise 1 " + PLAN.replace("450", "-1"), "--steps"),
                ("epsilon --noise 1 " + PLAN.replace("450", "4.5"), "--steps"),
                ("epsilon --noise 1 " + PLAN.replace("1e-5", "1e5"), "delta: expected"),
                (f"noise --epsilon inf {PLAN}", "epsilon: expected"),
                ("noise --epsilon 1 " + PLAN.replace("450", "0"), "--steps"),
                ("noise --epsilon 1e-9 --sample-rate 1 --steps 1 --delta 1e-12", "no noise"),
                ("ledger absent", "absent: no such file"),
                ("ledger absent --no-limit", "absent: no such file"),
                ("ledger absent --limit 3", "--delta"),
                ("ledger absent --limit 0 --delta 1e-5", "epsilon: expected"),
                ("ledger .", "regular file")):
            self.assertIn(says, self.call(words, status=2))
        self.assertIn("finite", self.call(f"epsilon --noise 1e-200 {PLAN} --json", status=1))
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_a_ledger_shows_its_total_and_keeps_it_when_the_limit_changes(self):
        shutil.copy(self.source / "tests/fuzz/seeds/privacy_ledger/version-1", self.folder / "old")
        shown = self.json("ledger old")
        self.assertEqual(shown["limit"], {"epsilon": 8, "delta": 1e-5})
        self.assertEqual(shown["unit"], "example")
        self.assertEqual(shown["entries"], [{"noise": 1.261, "sample_rate": 1 / 30, "steps": 450},
                                            {"noise": 20, "sample_rate": 1, "steps": 1}])
        first = self.json(f"epsilon --noise 1.261 --sample-rate {1 / 30} --steps 450 --delta 1e-5")
        self.assertTrue(first["epsilon"] < shown["epsilon"] < first["epsilon"] + 0.02, shown)
        self.assertIn("450 with noise 1.261", self.call("ledger old"))
        self.assertEqual([path.name for path in self.folder.iterdir()], ["old"])
        self.call("ledger old --limit 5 --delta 1e-7")
        self.assertEqual(self.json("ledger old")["delta"], 1e-7)
        self.assertGreater(self.json("ledger old")["epsilon"], shown["epsilon"])
        self.call("ledger old --no-limit")
        self.assertEqual(self.json("ledger old"), {**shown, "limit": None})

    def test_a_limit_creates_a_ledger_but_does_not_replace_another_file(self):
        self.assertIn("limit  epsilon 2 at delta 1e-06",
                      self.call("ledger new --limit 2 --delta 1e-6"))
        self.assertEqual(self.json("ledger new")["epsilon"], 0)
        (self.folder / "rows.csv").write_text("a,b\n", encoding="utf-8")
        self.assertIn("rows.csv: not a privacy ledger",
                      self.call("ledger rows.csv --limit 2 --delta 1e-6", status=2))
        self.assertEqual((self.folder / "rows.csv").read_text(encoding="utf-8"), "a,b\n")


if __name__ == "__main__":
    PrivacyCommand.starling, PrivacyCommand.source = (
        pathlib.Path(word).resolve() for word in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
