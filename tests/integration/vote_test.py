#!/usr/bin/env python3
"""Four processes that vote hold one model after each round, or none.

Usage: vote_test.py STARLING [UNITTEST OPTION]…
"""
import os
import pathlib
import signal
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: voters, nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 60, deadline: 300ms, deadlines_missed_max: 100, quorum: 0.75}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 1200}
coordination: {mode: vote, wait: 100ms}
faults: {work: 20ms}
hosts:
"""


class Votes(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-votes-")
        self.addCleanup(scratch.cleanup)
        self.fleet = hosts.Fleet(self.starling, pathlib.Path(scratch.name),
                                 [f"127.0.0.1:{port}" for port in hosts.free_ports(4)],
                                 nodes_each=1)
        self.addCleanup(self.fleet.close)

    def ended(self, *names):
        """What each committed, by round."""
        statuses = self.fleet.wait(*names)
        logs = "".join(f"\n{name}:\n{self.fleet.log(name)[-1500:]}" for name in statuses)
        self.assertEqual(set(statuses.values()), {0}, f"{statuses}{logs}")
        return [self.committed(name) for name in names]

    def committed(self, name):
        return {r["round"]: r["committed"] for r in self.fleet.result(name)["per_round"]
                if "committed" in r}

    def agree(self, all_committed):
        """No two hosts know of different models for a round."""
        models = {}
        for one in all_committed:
            for number, model in one.items():
                self.assertEqual(models.setdefault(number, model), model, number)
        return models

    def test_all_commit_the_same_models_also_where_they_are_rounded(self):
        for more in ("", "  compression: delta+int8\n"):
            with self.subTest(more):
                self.fleet.forget()
                self.fleet.write(SWARM.replace("max: 60", "max: 20") + more)
                self.fleet.start()
                results = self.ended(*self.fleet.names)
                self.assertEqual(len(self.agree(results)), 20)
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    self.assertEqual(result["model_hash"], self.committed(name)[20])
                    self.assertFalse([k for k in result["between_hosts"]
                                      if k.startswith("refused")], result["between_hosts"])
                    self.assertIn("  committed ", self.fleet.log(name))

    def test_without_one_they_go_on_and_it_catches_up(self):
        self.fleet.write(SWARM.replace("max: 60", "max: 120"))
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("b", 5))
        self.fleet.kill("b")
        self.assertTrue(self.fleet.wait_for_round("a", self.fleet.rounds("a") + 5))
        self.fleet.start("b")
        models = self.agree(self.ended(*self.fleet.names))
        self.assertEqual(len(models), 120)
        for name in self.fleet.names:
            self.assertEqual(self.fleet.result(name)["model_hash"], models[120], name)

    def test_without_two_nothing_is_committed(self):
        self.fleet.write(SWARM)
        self.fleet.start(more=("--set", "hosts.return_within=3s"))
        self.assertTrue(self.fleet.wait_for_round("a", 5))
        self.fleet.kill("b")
        self.fleet.kill("c")
        self.assertEqual(self.fleet.wait("a", "d"), {"a": 1, "d": 1})  # with what was committed
        both = [self.committed(name) for name in ("a", "d")]
        models = self.agree(both)
        for name, committed in zip(("a", "d"), both):
            result = self.fleet.result(name)
            self.assertEqual(result["stopped_by"], "hosts_gone")
            # Whoever gives up first is missing, too, when the other does.
            self.assertRegex(result["detail"],
                             "cannot continue without (a, )?b, c(, d)?, gone for 3 s")
            self.assertLess(result["rounds"], 60)
            self.assertEqual(result["rounds"], max(committed))
        # What was under way may have been decided when they went, at one of the two or at both.
        self.assertLessEqual(max(models) - min(max(c) for c in both), 1)

    def test_two_that_wait_go_on_when_one_is_back(self):
        self.fleet.write(SWARM)
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("a", 5))
        self.fleet.kill("b")
        self.fleet.kill("c")
        self.fleet.start("c")
        self.assertEqual(len(self.agree(self.ended("a", "c", "d"))), 60)

    def test_sigterm_ends_those_that_wait_for_a_quorum(self):
        self.fleet.write(SWARM)
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("a", 5))
        self.fleet.kill("b")
        self.fleet.kill("c")
        for name in ("a", "d"):
            self.fleet.signal(name, signal.SIGTERM)
        self.assertEqual(self.fleet.wait("a", "d"), {"a": 1, "d": 1})
        for name in ("a", "d"):
            result = self.fleet.result(name)
            self.assertEqual(result["stopped_by"], "interrupted")
            self.assertLess(result["rounds"], 60)
        self.agree([self.committed("a"), self.committed("d")])


if __name__ == "__main__":
    Votes.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
