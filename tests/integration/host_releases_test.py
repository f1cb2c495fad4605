#!/usr/bin/env python3
"""Hosts of released programs: 0.5.0 is upgraded in mid-run, and earlier ones are rejected.

Usage: host_releases_test.py STARLING [UNITTEST OPTION]…
"""
import lzma
import os
import pathlib
import signal
import sys
import tempfile
import unittest

import hosts

ROOT = pathlib.Path(__file__).resolve().parents[2]
SHARED = pathlib.Path(os.environ.get("STARLING_TEST_DATA", ROOT / "../shared/data")).parent
COMMITS = {"0.3.0": "b99196c3", "0.4.0": "9fc7fca9", "0.5.0": "d02e95c8"}
SWARM = """\
swarm: {nodes: 3}
topology: {kind: gossip}
rounds: {max: 5}
model: {kind: softmax}
data: {samples: 200, side: 12}
hosts:
"""
BRIEFLY = ("--set=hosts.start_within=5s", "--set=hosts.return_within=1s")
GIVES_WAY = "has the defaults of release 0.5.0, so this run has hosts.continue_with: quorum"


class HostReleases(unittest.TestCase):
    starling = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(3)]
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM)

    def start(self, names, *more, release=None):
        self.fleet.starling = self.released(release) if release else self.starling
        self.fleet.start(*names, more=more)

    def released(self, version):
        packed = SHARED / "compat" / COMMITS[version] / "starling.xz"
        program = self.folder / version
        if not packed.exists():
            self.skipTest("the released program is not beside the test data")
        if not program.exists():
            program.write_bytes(lzma.decompress(packed.read_bytes()))
            program.chmod(0o755)
        return str(program)

    def one_record(self, names="abc"):
        self.assertEqual(self.fleet.wait(*names), dict.fromkeys(names, 0),
                         [self.fleet.log(name)[-1000:] for name in names])
        records = [self.fleet.result(name)["result_record"] for name in names]
        for record in records:
            self.assertEqual(record, records[0])
        self.assertEqual(sorted(records[0]["signatures"]), list(names))
        return records[0]

    def test_a_host_before_0_5_0_is_rejected_by_name(self):
        for release in "0.3.0", "0.4.0":
            with self.subTest(release):
                self.fleet.forget()
                self.start("c", *BRIEFLY, release=release)
                self.start("ab", *BRIEFLY)
                site = self.one_record("ab")["sites"][2]
                self.assertEqual((site["state"], site["rounds"]), ("absent", 0))
                self.assertEqual(self.fleet.wait("c"), {"c": 1})
                self.assertEqual(self.fleet.log("a").count(
                    "host c: is rejected: it runs a release before 0.5.0; upgrade all hosts"), 1)
                self.assertIn("this release is before 0.5.0; upgrade it", self.fleet.log("c"))

    def test_beside_0_5_0_the_defaults_give_way_without_a_warning(self):
        for topology in "gossip", "mesh", "star":
            with self.subTest(topology):
                self.fleet.forget()
                self.start("b", f"--set=topology.kind={topology}", release="0.5.0")
                self.start("ac", f"--set=topology.kind={topology}")
                self.one_record()
                for name in "ac":
                    self.assertEqual(self.fleet.log(name).count(GIVES_WAY), 1)
                    self.assertNotIn("differs", self.fleet.log(name))
                    self.assertEqual(self.fleet.result(name).get("warnings"),
                                     self.fleet.result("b").get("warnings"))

    def test_beside_0_5_0_secure_sums_have_equal_weights(self):
        masked = ("--set=topology.kind=star", "--set=secure_aggregation.enabled=true",
                  "--set=data.partition.kind=quantity_skew")
        losses = []
        for upgraded in "", "ac", "abc":
            self.fleet.forget()
            for name in "abc":
                self.start(name, *masked, release=None if name in upgraded else "0.5.0")
            self.one_record()
            losses.append(self.fleet.result("a")["per_round"][-1]["loss"])
            self.assertEqual("all nodes weigh the same" in self.fleet.log("a"), upgraded == "ac")
        self.assertAlmostEqual(losses[1], losses[0], places=4)
        self.assertNotAlmostEqual(losses[2], losses[0], places=4)

    def test_a_file_that_names_edition_2_keeps_the_majority_and_the_agreed_model(self):
        self.start("b", "--set=swarm.edition=2", release="0.5.0")
        self.start("ac", "--set=swarm.edition=2")
        self.assertTrue(self.one_record()["model_hash"])
        self.assertNotIn(GIVES_WAY, self.fleet.log("a"))

    def test_an_upgrade_without_checkpoints_keeps_the_run_and_the_next_has_the_new_defaults(self):
        slowly = ("--set=rounds.max=100", "--set=faults.work=200ms")
        self.start("abc", *slowly, release="0.5.0")
        for name in "abc":
            self.assertTrue(self.fleet.wait_for_round(name, max(3, self.fleet.rounds("a") + 1)))
            self.fleet.signal(name, signal.SIGTERM)
            self.fleet.wait(name)
            run_id = self.fleet.result(name)["run_id"]
            self.start(name, *slowly)
            self.assertTrue(self.fleet.wait_for_round(name, max(map(self.fleet.rounds, "abc")) + 3))
        self.assertEqual(self.one_record()["run_id"], run_id)
        for name in "abc":
            self.assertIn(GIVES_WAY, self.fleet.log(name))
            self.assertNotIn("differs", self.fleet.log(name))
            self.assertNotIn("hosts.agree_on_model is not set", self.fleet.log(name))
        self.start("abc")
        self.assertTrue(self.one_record()["model_hash"])

    def test_hosts_with_different_rules_reject_each_other(self):
        self.start("c", *BRIEFLY, "--set=hosts.continue_with=quorum")
        self.start("ab", *BRIEFLY)
        self.one_record("ab")
        self.assertEqual(self.fleet.wait("c"), {"c": 1})
        self.assertIn("host c: is rejected, its settings differ in hosts.continue_with "
                      "(majority here, quorum there)", self.fleet.log("a"))


if __name__ == "__main__":
    HostReleases.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
