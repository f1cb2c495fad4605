#!/usr/bin/env python3
"""The quick build notices a replaced header, whatever its date.

Usage: changed_headers_test.py SCRIPT
"""
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

LONG_AGO, TO_COME = 1_000_000_000, 4_000_000_000


class ChangedHeaders(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.header, self.built = folder / "a header.h", folder / "all.pch"
        self.stamp = folder / "all.pch.stamp"
        for file in self.header, self.built, self.stamp:
            file.touch()
            os.utime(file, (LONG_AGO, LONG_AGO))
        name = str(self.header).replace(" ", "\\ ")
        (folder / "all.pch.d").write_text(f"{self.built}: \\\n  {name}\n", encoding="utf-8")

    def rebuilds(self, built_at):
        os.utime(self.built, (built_at, built_at))
        subprocess.run([sys.argv[1], self.built], check=True)
        return self.stamp.stat().st_mtime != LONG_AGO

    def test_a_header_from_before_the_build_changes_nothing(self):
        self.assertFalse(self.rebuilds(TO_COME))

    def test_a_header_with_an_old_date_was_installed_after_the_build(self):
        self.assertTrue(self.rebuilds(LONG_AGO + 1))

    def test_a_header_was_removed(self):
        self.header.unlink()
        self.assertTrue(self.rebuilds(TO_COME))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
