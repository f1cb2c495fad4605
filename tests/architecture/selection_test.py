#!/usr/bin/env python3
"""Every test is reached: by CTest, by its module, and by the rotation of groups in CI.

Usage: selection_test.py SOURCE CANARY_PROGRAM
"""
import pathlib
import subprocess
import sys
import tempfile
import unittest

SOURCE, CANARY = (pathlib.Path(word) for word in sys.argv[1:3])


def run(*words):
    return subprocess.run(words, cwd=SOURCE, capture_output=True, text=True, check=False)


def with_groups(command):
    script = f"source deploy/packages.sh && source tests/groups.sh && {command}"
    return run("bash", "-euc", script).stdout.split()


class Selection(unittest.TestCase):
    def test_each_group_has_a_turn_and_touched_groups_come_next(self):
        groups = with_groups('echo "${groups[@]}"')
        self.assertEqual(groups[:2], ["slow", "shipped"])  # which always run
        del groups[:2]
        self.assertIn("docs", groups)
        for turn, name in enumerate(groups, start=3 * len(groups)):
            order = with_groups(f"group_order {turn} docs/architecture.md")
            self.assertCountEqual(order, groups)
            self.assertEqual(order[0], name)
            self.assertIn("docs", order[:2])

    def test_a_case_runs_whatever_its_name_and_is_found_by_its_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            run("tests/support/list_cases.py", CANARY, "OFF", f"{folder}/CTestTestfile.cmake")
            done = run("ctest", "--test-dir", folder, "--verbose", "-L", "^tests/architecture/")
        self.assertIn("2 tests failed out of 2", done.stdout)
        self.assertEqual(done.stdout.count("assertions: 1 | 0 passed | 1 failed"), 2)

    def test_a_wrong_module_is_rejected_with_the_right_ones(self):
        for words in ([], ["nodes"], ["actors/none"]):
            done = run("tests/run.sh", "--module", *words)
            self.assertEqual(done.returncode, 2)
            self.assertIn("actors/core", done.stderr.split())
        self.assertEqual(run("tests/run.sh", "--module", "node", "--full").returncode, 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
