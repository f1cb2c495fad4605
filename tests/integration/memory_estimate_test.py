#!/usr/bin/env python3
"""The memory estimate against real runs, and what it is used for.

Usage: memory_estimate_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import re
import resource
import subprocess
import sys
import tempfile
import unittest

import hosts
import memory_cases as cases
from memory_cases import MIB


class Memory(unittest.TestCase):
    starling = ""

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.folder = pathlib.Path(temporary.name)
        cases.write_files(self.folder)

    def call(self, *words, status=0, address_space=None):
        def limit():
            if address_space:
                resource.setrlimit(resource.RLIMIT_AS, (address_space, address_space))
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, check=False, env=hosts.clean_environment(),
                              preexec_fn=limit)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def skip_under_sanitizers(self):
        if b"__asan_init" in pathlib.Path(self.starling).read_bytes():
            self.skipTest("AddressSanitizer changes the memory of a process")

    def test_the_estimate_is_within_15_percent_of_the_measured_peak(self):
        self.skip_under_sanitizers()
        # With one thread, the peak does not depend on how threads interleave.
        for name in ("adamw", "server adam", "shards", "transformer"):
            with self.subTest(name):
                estimate, measured = cases.in_one_process(self.starling, self.folder,
                                                          cases.IN_ONE_PROCESS[name], threads=1)
                self.assertAlmostEqual(estimate["peak"] / measured, 1, delta=0.15)
                self.assertLess(estimate["at_least"], measured)

    def test_the_decoder_presets_are_described_without_allocating_them(self):
        self.skip_under_sanitizers()
        (self.folder / "book.txt").write_text(" ".join(map(str, range(8000))), encoding="ascii")
        for name, parameters in (("small", 17_735_936), ("medium", 124_439_808),
                                 ("large", 355_871_744)):
            self.call("config", name, "-o", "preset.yaml")
            with subprocess.Popen([self.starling, "describe", "preset.yaml"], cwd=self.folder,
                                  stdout=subprocess.PIPE, text=True) as process:
                text = process.stdout.read()
                self.assertLess(cases.peak_of(process), 100 * MIB)
            self.assertIn(f"{parameters:,}", text)
            self.assertRegex(text, r"one process +[\d.]+ GiB")

    def test_a_run_that_cannot_fit_says_so_before_it_allocates(self):
        self.skip_under_sanitizers()
        flags = cases.flags_of(f"{cases.TEXT} model.kind=gpt-small strategy.batch=64 "
                               "data.length=256", threads=1)
        said = self.call("run", "swarm.yaml", *flags, status=2, address_space=2048 * MIB).stderr
        self.assertRegex(said, r"strategy.batch: the run needs at least [\d.]+ GiB of memory, with "
                               r"[\d.]+ [GM]iB available \(ulimit -v\).*set model.recompute")

    def test_unusual_values_get_a_warning_and_run(self):
        flags = cases.flags_of("model.kind=softmax strategy.batch=1000 rounds.max=1", threads=1)
        for command in (["run", "--quiet"], ["describe"]):
            self.assertRegex(self.call(*command, "swarm.yaml", *flags).stderr,
                             "^warning: strategy.batch is 1000, which is unusual")

    def test_bench_scaling_simulates_an_all_reduce_and_divides_the_moments(self):
        printed = self.call("bench", "scaling", "--members=1,5", "--hidden=64", "--batch=10",
                            "--megabits=10", "--latency-us=0", "--json").stdout
        lines = [json.loads(line) for line in printed.splitlines()]
        self.assertEqual(lines[1]["value"], lines[0]["value"])  # one member has no links
        cpu, round_time, _, sent, state, _ = lines[6:]
        self.assertEqual(round_time["case"]["basis"], "simulated")
        # The difference is virtual time. Headers and lists add a few percent to the bytes.
        self.assertAlmostEqual((round_time["value"] - cpu["value"]) /
                               (1e3 * 8 * MIB * sent["limit"]["value"] / 10e6), 1, delta=0.05)
        self.assertAlmostEqual(state["value"] / state["limit"]["value"], 1, delta=0.05)

    def services(self, swarm):
        """The MiB that the root and a leaf of three nodes request, and the warnings."""
        fleet = hosts.Fleet(self.starling, self.folder, ["127.0.0.1:7600", "127.0.0.1:7601"], 3)
        fleet.nodes["a"], fleet.roles["a"] = 0, "coordinator"
        fleet.write(swarm.replace("mesh", "star").replace("nodes: 4", "nodes: 3") + "hosts:\n")
        (self.folder / "fleet.yaml").write_text(json.dumps({"swarm": "swarm.yaml", "hosts": [
            {"name": n, "at": "here", "directory": n, "key": f"{n}.key"} for n in "ab"]}))
        warnings = self.call("up", "fleet.yaml", "--services", "out").stderr
        requests = []
        for name in "ab":
            unit = (self.folder / f"out/starling-{name}.service").read_text()
            requests.append(int(re.search(r"MemoryLow=(\d+)M\n", unit)[1]))
            manifest = (self.folder / f"out/{name}.yaml").read_text()
            self.assertIn(f'memory: "{requests[-1]}Mi"', manifest)
        return requests, warnings

    def test_services_request_what_each_host_needs(self):
        requests, warnings = self.services(cases.SWARM.replace("sgd", "adam"))
        self.assertEqual(warnings, "")
        estimates = cases.estimate(self.starling, self.folder, ["--threads=3"])["hosts"]
        for request, estimate in zip(requests, estimates.values()):
            self.assertTrue(1.25 * estimate["peak"] <= request * MIB < 1.6 * estimate["peak"])
        self.assertLess(requests[0], requests[1])

    def test_services_count_the_model_where_the_data_are_on_other_machines(self):
        requests, warnings = self.services(
            'swarm: {nodes: 4}\ntopology: {kind: mesh}\nmodel: {kind: gpt-medium}\n'
            'data: {kind: text, path: "{host}.txt"}\n')
        self.assertIn("do not count the data", warnings)
        self.assertGreater(requests[1], 4 * 475)


if __name__ == "__main__":
    Memory.starling = os.path.abspath(sys.argv.pop(1))
    unittest.main()
