#!/usr/bin/env python3
"""Secure aggregation between processes, and the MNIST example with shared noise.

Usage: secure_aggregation_test.py STARLING SOURCE_FOLDER TEST_DATA [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import hosts
import state_folder

SMALL = """\
swarm: {name: secure, nodes: NODES, seed: 7}
secure_aggregation: {enabled: true}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.1, local_steps: 4}
data: {kind: digits, samples: 1200, side: 8}
"""
STAR = "topology: {kind: star}\n"
MESH = "topology: {kind: mesh}\ncoordination: {mode: vote}\n"
# The example's swarm on generated digits. Its masked updates are large enough to travel in chunks.
SMALL_DATA = "data: {kind: digits, samples: 7000}"
SMALL_EXAMPLE = ("privacy.rows=300", "privacy.sample_rate=0.5", "privacy.epsilon=8",
                 "rounds.max=12", "model.layers=[784, 32, 10]")


class Case(unittest.TestCase):
    starling = source = data = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-secure-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def fleet(self, count, nodes_each):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(count)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each)
        self.addCleanup(fleet.close)
        return fleet

    def call(self, *words):
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, check=False,
                              capture_output=True, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def in_one_process(self, *words):
        state_folder.forget_ledgers()
        return json.loads(self.call("run", "swarm.yaml", "--quiet", "--json", "-", *words))

    def assert_all_end_well(self, fleet, *names):
        for name, status in fleet.wait(*names).items():
            self.assertEqual(status, 0, fleet.log(name)[-1500:])

    def write_example(self, data):
        """The example with this data, and the addresses and peer ids of four new hosts."""
        fleet = self.fleet(4, 5)
        text = (self.source / "examples/secure/mnist.yaml").read_text("utf-8")
        text = text.replace("data: {kind: idx, path: mnist, partition: {kind: iid}}", data)
        fleet.write(text[:text.index("  list:")])
        return fleet

    def run_on_hosts(self, fleet, settings):
        """The result at the aggregator, whose folder has been verified."""
        state_folder.forget_ledgers()
        for name in fleet.names:
            fleet.start(name, more=["--report", f"{name}-report", *settings])
        self.assert_all_end_well(fleet)
        self.call("verify", "a-report", "--signer", fleet.peers[0])
        return fleet.result("a")


class Hosts(Case):
    def check_equal_to_one_process(self, graph, count, nodes_each):
        fleet = self.fleet(count, nodes_each)
        fleet.write(SMALL.replace("NODES", str(count * nodes_each)) + graph +
                    "rounds: {max: 5, deadline: 1min}\nhosts:\n")
        fleet.start()
        self.assert_all_end_well(fleet)
        alone = self.in_one_process()
        for name in fleet.names:
            self.assertEqual(fleet.result(name)["model_hash"], alone["model_hash"])
        sums = fleet.result("a")["secure_aggregation"]
        self.assertEqual((sums["missing"], sums["dropouts"], sums["packets_rejected"]), (0, 0, 0))
        self.assertGreaterEqual(sums["sums"], 5)

    def test_a_star_ends_with_the_bits_of_one_process(self):
        self.check_equal_to_one_process(STAR, 4, 2)

    def test_a_mesh_of_three_ends_with_the_bits_of_one_process(self):
        self.check_equal_to_one_process(MESH, 3, 1)

    def test_a_hierarchy_ends_with_the_bits_of_one_process(self):
        self.check_equal_to_one_process("topology: {kind: hierarchical, branching: 3}\n", 6, 1)

    def check_going_on_without_a_host(self, graph):
        fleet = self.fleet(4, 1)
        fleet.write(SMALL.replace("NODES", "4") + graph + "faults: {work: 50ms}\n"
                    "rounds: {max: 30, deadline: 10s, quorum: 0.75}\nhosts:\n  finish_within: 2s\n")
        fleet.start()
        self.assertTrue(fleet.wait_for_round("d", 3), fleet.log("d")[-1500:])
        fleet.kill("d")
        self.assert_all_end_well(fleet, "a", "b", "c")
        result = fleet.result("a")
        self.assertEqual(result["rounds"], 30)
        self.assertEqual(result["per_round"][-1]["accepted"], 3)
        self.assertGreater(result["secure_aggregation"]["dropouts"], 0)

    def test_a_star_goes_on_without_a_killed_host(self):
        self.check_going_on_without_a_host(STAR)

    def test_a_mesh_goes_on_without_a_killed_host(self):
        self.check_going_on_without_a_host(MESH)

    def test_a_small_version_of_the_example_learns_privately(self):
        fleet = self.write_example(SMALL_DATA)
        settings = [word for one in SMALL_EXAMPLE for word in ("--set", one)]
        for result in self.in_one_process(*settings), self.run_on_hosts(fleet, settings):
            self.assertEqual(result["secure_aggregation"]["sums"], 5 * 12)
            self.assertLessEqual(result["privacy"]["epsilon"], 8)
            self.assertGreater(result["accuracy"], 0.2)


class Mnist(Case):
    def test_the_example_reaches_its_accuracy_in_one_process_and_between_processes(self):
        if not (self.data / "mnist").is_dir():
            self.skipTest("no mnist in STARLING_TEST_DATA")
        hosts.SECONDS_MAX = 900
        fleet = self.write_example(
            f'data: {{kind: idx, path: "{self.data}/mnist", partition: {{kind: iid}}}}')
        # The noise is secret and differs in each run, so the target is for a mean of five.
        results = [self.in_one_process("--set", f"swarm.seed={seed}") for seed in range(1, 5)]
        results.append(self.run_on_hosts(fleet, []))
        accuracies = [result["accuracy"] for result in results]
        print("accuracies:", accuracies)
        self.assertGreaterEqual(sum(accuracies) / len(accuracies), 0.913)
        self.assertGreater(min(accuracies), 0.9)
        for result in results:
            self.assertEqual(result["rounds"], 450)
            self.assertLessEqual(result["privacy"]["epsilon"], 3)


if __name__ == "__main__":
    Case.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    Case.source = pathlib.Path(sys.argv.pop(1)).resolve()
    Case.data = pathlib.Path(os.environ.get("STARLING_TEST_DATA", sys.argv.pop(1))).resolve()
    unittest.main()
