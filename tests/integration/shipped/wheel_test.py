#!/usr/bin/env python3
"""The wheel has a C++ library of its own, and shares a process with the system's older one.

Usage: wheel_test.py PLACE TEST_DATA [UNITTEST OPTION]…
"""
import os
import re
import sys
from unittest import mock

from installed import ENVIRONMENT, Installed, ROOT, WHEEL, main

sys.path.append(str(ROOT / "tests/python"))
import shared_process  # noqa: E402

PROGRAM = WHEEL / "starling/bin/starling"
BINARIES = PROGRAM, WHEEL / "starling/_native.abi3.so"
# Errors are thrown and caught, and numbers go through streams, on both sides.
BOTH_LIBRARIES = """
import contextlib
for _ in range(2):
    with contextlib.suppress(RuntimeError):
        print(torch.ones(2, 3) @ torch.ones(5, 7))
    with contextlib.suppress(ValueError):
        print(starling.Swarm(nodes=-1).train(rounds=1))
    print(starling.Swarm(nodes=4).train(rounds=5).accuracy > 0.5)
"""


class Wheel(Installed):
    def system_libraries(self):
        """Their folder. Another C++ library may be the loader's first choice on this machine."""
        return re.search(r"(/\S+)/libc\.so", self.call("ldd", PROGRAM))[1]

    def test_it_loads_no_other_cpp_library_and_binds_no_symbol_of_one(self):
        system = self.call("nm", "-DUj", "--without-symbol-versions",
                           f"{self.system_libraries()}/libstdc++.so.6")
        names = {name for name in system.split() if name.startswith("_")}
        for binary in *BINARIES, *WHEEL.glob("starling.libs/*"):
            self.assertNotIn("libstdc++.so", self.call("readelf", "--dynamic", binary))
            own = self.call("nm", "-Dj", "--without-symbol-versions", binary)
            self.assertEqual(names & set(own.split()), set(), binary)

    def test_it_trains_the_program_s_model_before_and_after_pytorch(self):
        self.enterContext(mock.patch.dict(os.environ, ENVIRONMENT, STARLING_PROGRAM=str(PROGRAM),
                                          LD_LIBRARY_PATH=self.system_libraries()))
        model_hash = shared_process.hash_from_the_program(self.folder)
        for order in "starling torch", "torch starling", "libstdc++ torch starling":
            with self.subTest(order):
                shared_process.check(order.split(), model_hash)

    def test_errors_of_both_libraries_are_caught(self):
        for order in "starling, torch", "torch, starling":
            said = self.call("python3", "-c", f"import {order}\n{BOTH_LIBRARIES}",
                             LD_LIBRARY_PATH=self.system_libraries())
            self.assertEqual(said.split(), ["True", "True"])


if __name__ == "__main__":
    main()
