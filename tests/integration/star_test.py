#!/usr/bin/env python3
"""A star between processes: updates by ranges, and models as compressed changes.

Usage: star_test.py STARLING [UNITTEST OPTION]…

With STAR_TEST_RELEASE set to a program of release 0.1, a checkpoint of that release is resumed too.
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {nodes: 3, seed: 7}
topology: {kind: star}
rounds: {max: 6, deadline: 20s}
model: {kind: mlp, layers: [auto, 48, auto]}
strategy: {batch: 2, local_steps: 1}
data: {kind: digits, samples: 60, side: 14}
evaluation: {every: 0}
hosts:
"""
LARGE = "model.layers=[auto,5500,auto]"  # 4.3 MiB: five ranges
COMPRESSED = "exchange.compression=top_k:0.05+int4"
RELEASE = os.environ.get("STAR_TEST_RELEASE", "")


def flags(sets):
    return [word for one in sets.split() for word in ("--set", one)]


class Star(unittest.TestCase):
    """Host a is the root; b, c and d have one leaf each."""
    starling = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(4)]
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.roles["a"], self.fleet.nodes["a"] = "coordinator", 0
        self.fleet.write(SWARM)

    def together(self, sets, *more, program=None):
        subprocess.run([program or self.starling, "run", "swarm.yaml", "--quiet", "--json",
                        "one.json", *flags(sets), *more], cwd=self.folder, check=True,
                       capture_output=True, env=hosts.clean_environment())
        return json.loads((self.folder / "one.json").read_text(encoding="utf-8"))

    def finish(self, *names):
        self.assertEqual(set(self.fleet.wait(*names).values()), {0},
                         [self.fleet.log(name)[-500:] for name in self.fleet.names])
        return self.fleet.result("a")

    def apart(self, sets):
        self.fleet.start(more=flags(sets))
        return self.finish()

    def test_ranges_give_the_bits_of_one_process(self):
        sets = f"{LARGE} rounds.max=2 aggregation.rule=median server.kind=momentum"
        self.assertEqual(self.apart(sets)["model_hash"], self.together(sets)["model_hash"])
        # Each range has a header. The root's count varies: it may end before the final model.
        in_ranges = self.fleet.result("b")["bytes_encoded"]
        self.apart(f"{sets} exchange.shards=off")
        self.assertGreater(in_ranges, self.fleet.result("b")["bytes_encoded"])

    def test_ranges_go_on_without_a_leaf_that_is_killed(self):
        self.fleet.start(more=flags(f"{LARGE} rounds.max=12 faults.work=100ms rounds.deadline=2s"))
        self.assertTrue(self.fleet.wait_for_round("a", 1))
        self.fleet.kill("d")
        result = self.finish("a", "b", "c")
        self.assertEqual(result["rounds"], 12)

    def test_compressed_models_reach_every_host_with_the_bits_of_one_process(self):
        sets = f"{COMPRESSED} server.kind=nesterov rounds.max=12 rounds.sample=0.67"
        expected = self.together(sets)["model_hash"]
        sent = self.apart(sets)["bytes_sent"]
        self.assertEqual({self.fleet.result(name)["model_hash"] for name in "abcd"}, {expected})
        whole = self.apart(f"{sets} exchange.compression_down=none")["bytes_sent"]
        self.assertLess(sent, whole / 3)

    @unittest.skipUnless(RELEASE, "STAR_TEST_RELEASE is not set")
    def test_the_first_release_has_the_same_uplink_and_its_checkpoints_resume(self):
        expected = self.together(COMPRESSED, program=RELEASE)
        whole = self.together(f"{COMPRESSED} exchange.compression_down=none")
        self.assertAlmostEqual(whole["loss"], expected["loss"], places=4)  # the kernels differ
        self.together(f"{COMPRESSED} rounds.max=3 checkpoint.every=3 checkpoint.path=saved",
                      program=RELEASE)
        resumed = self.together(COMPRESSED, "--resume", "saved")
        self.assertAlmostEqual(resumed["loss"], expected["loss"], delta=0.1 * expected["loss"])


if __name__ == "__main__":
    Star.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
