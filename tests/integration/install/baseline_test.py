#!/usr/bin/env python3
"""The archive is not made of binaries that need a newer C library than it promises."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "cmake"))
import bundle  # noqa: E402


class Baseline(unittest.TestCase):
    def library_that_calls(self, function):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        library = folder / "libcaller.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-", "-o", library], text=True,
                       input=f"int {function}(void); int call(void) {{ return {function}(); }}",
                       check=True)
        return library

    def test_a_function_of_glibc_2_36_is_rejected_and_an_old_one_is_not(self):
        bundle.check_baseline([self.library_that_calls("getpid")])
        with self.assertRaisesRegex(SystemExit, r"libcaller\.so needs GLIBC_2\.36"):
            bundle.check_baseline([self.library_that_calls("arc4random")])

    def test_versions_are_compared_as_numbers(self):
        for version in "GLIBC_2.4", "GLIBC_2.35", "GLIBCXX_3.4.36", "ZLIB_9":
            self.assertFalse(bundle.exceeds_baseline(version), version)
        for version in "GLIBC_2.100", "GLIBC_2.36", "GLIBC_ABI_DT_RELR":
            self.assertTrue(bundle.exceeds_baseline(version), version)

    def test_a_library_of_unknown_origin_is_rejected(self):
        with self.assertRaisesRegex(SystemExit, "its licence is unknown"):
            bundle.owner_of(self.library_that_calls("getpid"))


if __name__ == "__main__":
    unittest.main()
