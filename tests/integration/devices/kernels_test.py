#!/usr/bin/env python3
"""The kernels of the suite `devices` compile for NVIDIA's GPUs, and have no races.

Usage: kernels_test.py Nvrtc|Oclgrind COMPILE_KERNELS TEST_PROGRAM...
"""
import concurrent.futures
import itertools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

CHECK, COMPILER, *PROGRAMS = sys.argv[1:]
KERNELS = pathlib.Path(__file__).resolve().parents[3] / "optimizers/backends/devices/kernels"
ARCHITECTURES = (75, 80, 86, 89, 90)
# The runtime launches it itself, below the device that logs.
UNLOGGED = "widen_bfloat16.cl\twiden_bfloat16\t256\t1\t1"
# Oclgrind can crash if two threads compile at once, and the runtime has a thread for each core.
ON_ONE_CORE = ("taskset", "--cpu-list", str(min(os.sched_getaffinity(0))))


def run_suite(*words, **variables):
    return subprocess.run(
        [*words, "--test-suite=devices"], text=True, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, check=False,
        env={**os.environ, "STARLING_TEST_DRIVER": "opencl", **variables})


def entry_of(request):
    return request.split("\t")[1]


def faults(architecture, requests):
    """The compiler's report on each request that does not compile, or spills."""
    output = subprocess.run([COMPILER, str(architecture)], text=True, stdout=subprocess.PIPE,
                            input="".join(f"{one}\n" for one in requests), check=True).stdout
    reports = re.split(r"^== ", output, flags=re.M)[1:]
    assert len(reports) == len(requests), output
    found = []
    for request, report in zip(requests, reports):
        spills = re.search(rf"properties for {entry_of(request)}\n.* (\d+) bytes spill st", report)
        if not spills or int(spills[1]) > 0 or "does not compile" in report:
            found.append(f"sm_{architecture}: {report}")
    return found


def sample(requests):
    """Architecture -> requests: each request for at least one, and each entry point for all."""
    chosen = {architecture: [] for architecture in ARCHITECTURES}
    for _, same in itertools.groupby(sorted(requests), lambda one: one.split("\t")[:2]):
        variants = list(same)
        for turn in range(max(len(variants), len(ARCHITECTURES))):
            chosen[ARCHITECTURES[turn % len(ARCHITECTURES)]].append(variants[turn % len(variants)])
    return chosen


class Nvrtc(unittest.TestCase):
    def test_every_kernel_compiles_without_spills(self):
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as log:
            for program in PROGRAMS:
                done = run_suite(program, STARLING_TEST_AS_GPU="1",
                                 STARLING_TEST_KERNEL_LOG=log.name)
                with self.subTest(program):
                    self.assertEqual(done.returncode, 0, done.stdout)
            requests = {UNLOGGED, *log.read().splitlines()}
        chosen = sample(requests)
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            found = list(itertools.chain(*pool.map(faults, chosen, chosen.values())))
        print(f"{len(requests)} kernels, {sum(map(len, chosen.values()))} compilations")
        self.assertFalse(bool(found), "\n".join(found))
        written = {entry for path in KERNELS.glob("*.cl")
                   for entry in re.findall(r"^KERNEL\((\w+)", path.read_text("utf-8"), re.M)}
        self.assertEqual(written - set(map(entry_of, requests)), set(), "no test requests these")

    def test_a_spill_and_an_error_are_found(self):
        spill, error = faults(90, ["test.cl\tspill\t256\t1\t1", "test.cl\tadd_one\t64\t1\t1",
                                   "broken.cl\tbroken\t1\t1\t1"])
        self.assertRegex(spill, r"[1-9]\d* bytes spill stores")
        self.assertRegex(error, r"broken\.cl\(1\): error.*undeclared_name")


def under_oclgrind(cases, **variables):
    """What Oclgrind reports, and the output of each program in which a case failed."""
    found = ""
    for program in PROGRAMS:
        with tempfile.TemporaryDirectory() as folder:
            log = pathlib.Path(folder, "log")
            done = run_suite(*ON_ONE_CORE, "oclgrind", "--data-races", "--max-errors", "5",
                             "--log", str(log), program, f"--test-case={cases}",
                             XDG_CACHE_HOME=folder, **variables)
            found += log.read_text("utf-8") if log.exists() else ""
            found += done.stdout if done.returncode != 0 else ""
    return found


class Oclgrind(unittest.TestCase):
    def test_the_small_cases_have_no_race(self):
        for variables in {}, {"STARLING_TEST_AS_GPU": "1"}:
            found = under_oclgrind("*(small)", **variables)
            self.assertFalse(bool(found), found)

    def test_a_removed_barrier_is_found(self):
        self.assertIn("data race at local memory",
                      under_oclgrind("*across a barrier (small)", STARLING_TEST_REMOVE_BARRIER="1"))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], CHECK])
