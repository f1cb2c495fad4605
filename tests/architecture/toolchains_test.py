#!/usr/bin/env python3
"""The README's commands name each missing toolchain, before they install or build anything.

Usage: toolchains_test.py SOURCE
"""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(sys.argv[1])
NEW = {"c++": "echo '#define __GNUC__ 16'", "cmake": "echo cmake version 4.10.0",
       "node": "echo v26.0.0", "npm": "true", "python3": f'exec "{sys.executable}" "$@"'}
OLD = {"c++": "echo '#define __GNUC__ 12'", "cmake": "echo cmake version 3.25.1",
       "node": "echo v18.19.0", "npm": "true",
       "python3": '[ "$1" = --version ] && echo Python 3.11.2'}
NAMES = "GCC 16", "CMake 4.4", "Node.js 26", "Python 3.12"
GOES_ON = "no apt-get here"  # the step after the check, where PATH has only what is given here


class Toolchains(unittest.TestCase):
    def said(self, command, programs):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "awk", "bash", "dirname", "readlink", "sed", "sort":
            (folder / name).symlink_to(shutil.which(name))
        for name, text in programs.items():
            (folder / name).write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
            (folder / name).chmod(0o755)
        done = subprocess.run(command.split(), cwd=SOURCE, env={"PATH": str(folder)}, text=True,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr

    def test_all_that_are_absent_are_named_together_with_their_sources(self):
        for command, names in (("tests/run.sh", NAMES), ("deploy/quickstart.sh --core", NAMES[:2])):
            said = self.said(command, {})
            self.assertEqual(tuple(name for name in NAMES if name in said), names)
            self.assertEqual(said.count("is not on PATH): from "), len(names))
            self.assertNotIn(GOES_ON, said)

    def test_an_old_one_is_named_alone_with_its_version(self):
        for program, name, found in zip(("c++", "cmake", "node", "python3"), NAMES,
                                        ("GCC 12", "3.25.1", "v18.19.0", "Python 3.11.2")):
            said = self.said("tests/run.sh", NEW | {program: OLD[program]})
            self.assertEqual([one for one in NAMES if one in said], [name])
            self.assertIn(f"({program} is {found})", said)

    def test_new_ones_pass_and_clang_is_judged_by_its_own_version(self):
        self.assertIn(GOES_ON, self.said("tests/run.sh", NEW))
        clang = "echo '#define __GNUC__ 4'; echo '#define __clang_major__ {}'"
        self.assertIn(GOES_ON, self.said("tests/run.sh", NEW | {"c++": clang.format(22)}))
        self.assertIn("is clang 14", self.said("tests/run.sh", NEW | {"c++": clang.format(14)}))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
