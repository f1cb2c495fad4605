#!/usr/bin/env python3
"""Three hosts with nothing set: one is killed, sleeps, leaves, or is all that is left.

Usage: absence_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import signal
import sys
import tempfile
import unittest

import hosts

# As long as it takes for a silent host to be noticed, several times over.
SWARM = """\
swarm: {name: three, nodes: 6, seed: 7}
topology: {kind: TOPOLOGY}
rounds: {max: ROUNDS}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 1200}
faults: {work: 50ms}
hosts:
"""


class Absence(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-absence-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.fleet = hosts.Fleet(self.starling, self.folder,
                                 [f"127.0.0.1:{port}" for port in hosts.free_ports(3)])
        self.addCleanup(self.fleet.close)

    def begin(self, rounds, topology="mesh", more=()):
        self.fleet.forget()
        self.fleet.write(SWARM.replace("TOPOLOGY", topology).replace("ROUNDS", str(rounds)))
        self.fleet.start(more=more)
        for name in self.fleet.names:
            self.advances(name, 3)

    def advances(self, name, rounds):
        """Until a host has closed so many more rounds."""
        self.assertTrue(self.fleet.wait_for_round(name, self.fleet.rounds(name) + rounds),
                        self.fleet.log(name)[-1500:])

    def hears(self, name, line):
        self.assertTrue(self.fleet.wait_for_line(name, lambda said: said.startswith(line)),
                        self.fleet.log(name)[-1500:])

    def succeed(self, *names):
        ended = self.fleet.wait(*names)
        logs = "".join(f"\n{name}:\n{self.fleet.log(name)[-1500:]}" for name in ended)
        self.assertEqual(set(ended.values()), {0}, f"{ended}{logs}")

    def test_a_host_that_is_killed_is_named_and_the_others_go_on(self):
        for topology in ("mesh", "star"):
            with self.subTest(topology):
                self.begin(100, topology)
                self.fleet.kill("c")
                for name in "ab":
                    self.hears(name, "host c: is gone; its nodes are no longer awaited")
                self.succeed("a", "b")
                self.assertEqual(self.fleet.result("a")["rounds"], 100)

    def test_with_the_quorum_rule_a_killed_host_is_first_waited_for(self):
        self.begin(100, more=("--set", "hosts.continue_with=quorum"))
        self.fleet.kill("c")
        for name in "ab":
            self.hears(name, "host c: no connection; its nodes are waited for")
            self.hears(name, "host c: is gone; its nodes are no longer awaited")
        self.succeed("a", "b")

    def keep_b_from_c(self):
        """c asks for b where nobody listens; both reach a, which has the root of a star."""
        self.fleet.flags["b"] += ["--listen", f"127.0.0.1:{hosts.free_ports(1)[0]}"]

    def test_hosts_of_a_star_begin_with_its_root_though_they_have_not_met(self):
        self.keep_b_from_c()
        self.begin(100, "star")
        self.hears("b", "host c: is not connected")
        self.hears("c", "host b: is not connected")
        self.succeed()

    def test_hosts_of_a_star_that_have_not_met_go_on_from_their_checkpoints(self):
        def model_after(rounds, saves, resumes=None):
            self.fleet.write(SWARM.replace("TOPOLOGY", "star").replace("ROUNDS", str(rounds)))
            for name in self.fleet.names:
                self.fleet.start(name, more=[
                    "--set=strategy.momentum=0.9", "--set=checkpoint.every=5",
                    f"--set=checkpoint.path={name}.{saves}",
                    *([f"--resume={name}.{resumes}"] if resumes else [])])
            self.succeed()
            return self.fleet.result("a")["model_hash"]
        self.keep_b_from_c()
        model_after(5, "half")
        self.assertEqual(model_after(10, "rest", resumes="half"), model_after(10, "whole"))

    def test_news_of_other_hosts_are_in_the_form_of_the_log(self):
        self.keep_b_from_c()
        self.fleet.flags["c"] += ["--log=json"]
        self.fleet.write(SWARM.replace("TOPOLOGY", "star").replace("ROUNDS", "10")
                         + "  continue_with: quorum\n")
        self.fleet.start()
        self.succeed()
        self.assertIn("host b: no connection; its nodes are waited for, 2.5 s at most",
                      [json.loads(line)["message"] for line in self.fleet.log("c").splitlines()])

    def test_a_host_that_says_goodbye_is_not_waited_for(self):
        for topology in ("mesh", "star"):
            with self.subTest(topology):
                self.begin(100, topology)
                self.fleet.signal("c", signal.SIGTERM)
                self.assertEqual(self.fleet.wait("c"), {"c": 1})
                self.hears("a", "host c: has left for now; its nodes are no longer awaited")
                self.succeed("a", "b")
                self.assertEqual(self.fleet.result("a")["rounds"], 100)
                self.assertNotRegex(self.fleet.log("a"), "host c: (is gone|is not connected)")

    def test_a_host_that_wakes_is_soon_where_the_others_are(self):
        self.begin(400)
        self.fleet.signal("c", signal.SIGSTOP)
        self.hears("a", "host c: is gone; its nodes are no longer awaited")
        self.advances("a", 20)
        self.fleet.signal("c", signal.SIGCONT)
        self.hears("a", "host c: is back")
        self.hears("b", "host c: is back")
        for name in self.fleet.names:
            self.advances(name, 10)
        self.succeed()
        self.assertEqual({self.fleet.result(name)["rounds"] for name in self.fleet.names}, {400})

    def test_the_last_of_three_waits_for_the_others_and_then_keeps_what_there_is(self):
        self.begin(10_000, more=("--set", "hosts.return_within=1s"))
        self.fleet.kill("a")
        self.fleet.kill("b")
        self.hears("c", "host a, b: needed to continue; waiting 1 s at most")
        self.assertEqual(self.fleet.wait("c"), {"c": 1})
        result = self.fleet.result("c")
        self.assertIn("cannot continue without a, b, gone for 1 s", result["detail"])
        self.assertGreaterEqual(result["rounds"], 3)
        self.assertEqual(len(result["model_hash"]), 64)


if __name__ == "__main__":
    Absence.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
