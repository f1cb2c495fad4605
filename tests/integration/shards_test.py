#!/usr/bin/env python3
"""Sharded aggregation in the program: in one process, and between processes.

Usage: shards_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

import hosts

# 1.2 MiB, so that `auto` shards it.
SWARM = """\
swarm: {nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 4, deadline: 20s}
model: {kind: mlp, layers: [196, 1500, 10]}
strategy: {batch: 2, local_steps: 1}
data: {kind: digits, samples: 60, side: 14}
evaluation: {every: 0}
hosts:
"""
MODEL_BYTES = 4 * (197 * 1500 + 1501 * 10)
SMALL = "model.layers=[196,8,10] "
ROBUST = "aggregation.rule=trimmed_mean aggregation.byzantine=1 "


def flags(sets):
    return [word for one in sets.split() for word in ("--set", one)]


class Shards(unittest.TestCase):
    """Four hosts with one node each."""
    starling = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(4)]
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM)

    def run_here(self, sets, *more):
        return subprocess.run(
            [self.starling, "run", "swarm.yaml", "--json", "one.json", *flags(sets), *more],
            cwd=self.folder, check=False, capture_output=True, text=True,
            env=hosts.clean_environment())

    def together(self, sets="", *more):
        done = self.run_here(sets, *more)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads((self.folder / "one.json").read_text(encoding="utf-8"))

    def finish(self, names="abcd"):
        self.assertEqual(set(self.fleet.wait(*names).values()), {0},
                         [self.fleet.log(name)[-500:] for name in names])
        return {self.fleet.result(name)["model_hash"] for name in names}

    def apart(self, sets=""):
        self.fleet.start(more=flags(sets))
        return self.finish()

    def test_one_process_gives_the_bits_of_the_full_exchange(self):
        for sets in ("server.kind=adam exchange.fragments=3",
                     "server.kind=nesterov exchange.overlap=true exchange.fragments=2",
                     "strategy.kind=adamw strategy.sharded=true",
                     'server.kind=nesterov aggregation.changes='
                     '[{"round":3,"rule":"trimmed_mean","byzantine":1}]',
                     "strategy.kind=scaffold server.kind=momentum",
                     "server.kind=yogi aggregation.rule=meamed aggregation.byzantine=1",
                     ROBUST + "adversaries.count=1 adversaries.attack=nan",
                     ROBUST + "adversaries.count=1 adversaries.attack=gaussian",
                     ROBUST + "links.emulate.loss=0.1 links.emulate.duplicate=0.1"):
            with self.subTest(sets):
                sharded = self.together(SMALL + sets + " exchange.shards=on", "--virtual-time")
                full = self.together(SMALL + sets, "--virtual-time")
                self.assertEqual(sharded["model_hash"], full["model_hash"])
                self.assertNotEqual(sharded["bytes_sent"], full["bytes_sent"])

    def test_on_is_rejected_with_the_reason(self):
        for sets, reason in (("aggregation.rule=krum", "krum needs whole updates"),
                             ("topology.kind=ring", "do not all aggregate the same updates"),
                             ("coordination.mode=vote", "voters check a model")):
            done = self.run_here(sets + " exchange.shards=true")
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(reason, done.stderr)

    def test_hosts_shard_by_themselves_and_send_less(self):
        sets = "server.kind=adam"
        self.assertEqual(self.apart(sets), {self.together(sets)["model_hash"]})
        self.assertIn("exchange: sharded, 4 shards with 1 owner each", self.fleet.log("a"))
        # 2 (n - 1) / n models a round, and a little for the lists.
        self.assertAlmostEqual(self.fleet.result("a")["bytes_encoded"] / (4 * MODEL_BYTES), 1.5,
                               delta=0.05)

    def test_a_host_that_is_told_not_to_shard_takes_part(self):
        self.fleet.flags["b"] = flags("exchange.shards=off")
        self.assertEqual(self.apart(), {self.together()["model_hash"]})

    def test_hosts_resume_with_their_own_moments(self):
        sets = ROBUST + SMALL + "server.kind=adam exchange.shards=on checkpoint.every=2 "
        for name in self.fleet.names:
            self.fleet.flags[name] = flags(f"checkpoint.path={name}.checkpoint")
        self.apart(sets + "rounds.max=2")
        for name in self.fleet.names:
            self.fleet.flags[name] += ["--resume", f"{name}.checkpoint"]
        self.assertEqual(self.apart(sets),
                         {self.together(ROBUST + SMALL + "server.kind=adam")["model_hash"]})

    def test_the_others_go_on_when_an_owner_is_killed(self):
        self.fleet.start(more=flags(SMALL + "exchange.shards=on server.kind=nesterov rounds.max=40 "
                                    "faults.work=20ms hosts.silence_max=2s hosts.heartbeat=200ms"))
        end = time.monotonic() + hosts.SECONDS_MAX
        while "exchange: sharded" not in self.fleet.log("d") and time.monotonic() < end:
            time.sleep(0.01)
        self.fleet.running["d"].kill()
        models = self.finish("abc")
        rounds = self.fleet.result("a")["per_round"]
        self.assertEqual([one["failed"] for one in rounds], [0] * 40)
        # Hosts may differ in the round in which it dies, and that might have been the last.
        if rounds[-2]["accepted"] == 3:
            self.assertEqual(len(models), 1)


if __name__ == "__main__":
    Shards.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
