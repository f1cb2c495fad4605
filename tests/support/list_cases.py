#!/usr/bin/env python3
"""Declares each case of a doctest program as a CTest test.

Usage: list_cases.py PROGRAM RUN_SERIAL OUTPUT
A test's labels are its source file, such as tests/optimizers/state_test.cpp, and its test suite,
which may name a group. doctest's own script splits a name at a semicolon into two tests that run
nothing and pass.
"""
import pathlib
import re
import subprocess
import sys
from xml.etree import ElementTree

# A case that cannot run here says so in a message; CTest then counts it as skipped, by name.
PROPERTIES = ('TIMEOUT 600 ENVIRONMENT "OPENBLAS_NUM_THREADS=1;OPENBLAS_CORETYPE=HASWELL" '
              'SKIP_REGULAR_EXPRESSION "MESSAGE:.skipped:" '
              'FAIL_REGULAR_EXPRESSION "test cases: +0 "')


def labels_by_name(program):
    listing = subprocess.check_output([program, "--list-test-cases", "--reporters=xml"])
    found = {}
    for case in ElementTree.fromstring(listing).iter("TestCase"):
        labels = found.setdefault(case.get("name"), set())
        labels.add("tests/" + case.get("filename").rpartition("/tests/")[2])
        labels.update(filter(None, [case.get("testsuite")]))
    return found


def main():
    program, serial, output = sys.argv[1:]
    lines = []
    for name, labels in labels_by_name(program).items():
        test = f"[==[{pathlib.Path(program).name}: {name}]==]"
        pattern = re.sub(r"([,\\])", r"\\\1", name)
        lines += [f"add_test({test} [==[{program}]==] [==[--test-case={pattern}]==])\n",
                  f"set_tests_properties({test} PROPERTIES {PROPERTIES} RUN_SERIAL {serial} "
                  f'LABELS "{";".join(sorted(labels))}")\n']
    pathlib.Path(output).write_text("".join(lines), "utf-8")


if __name__ == "__main__":
    main()
