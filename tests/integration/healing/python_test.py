#!/usr/bin/env python3
"""Hosts that train with Python scripts or clients are killed, and return.

Usage: python_test.py STARLING [UNITTEST OPTION]…   with the package in PYTHONPATH
"""
import pathlib
import sys

import swarm_case
from events import RETURN_ROUNDS, begin, pick, reboot
from numpy_trainer import RATE, loss_of
from verdict import COUNT_SHORTFALL_MAX, judge

TRAINER = pathlib.Path(__file__).resolve().with_name("numpy_trainer.py")


class PythonSwarm(swarm_case.LoopbackSwarm):
    def plan(self, rounds, hard=False):
        self.settings["rounds"]["max"] = rounds
        for section in "model", "strategy", "data":
            del self.settings[section]

    def undisturbed(self):
        return [{"loss": loss_of(0) * (1 - RATE) ** (2 * number)}
                for number in range(1, self.rounds_max + 1)]


class ScriptSwarm(PythonSwarm):
    def start(self, *which, **_):
        super().start(*which, more=["--script", TRAINER, f"--set=script.python={sys.executable}"])


class ClientSwarm(PythonSwarm):
    def start(self, *which, **_):
        super().start(*which, program=TRAINER)


class Python(swarm_case.SwarmCase):
    def check_return(self, swarm, keeps_disk):
        begin(swarm, 20 + RETURN_ROUNDS)
        swarm.reach(18)  # so that a new beginning would show in the loss
        reboot(swarm, pick(swarm, 2), keeps_disk=keeps_disk)
        judge(swarm)
        for name, count in swarm_case.counts(swarm).items():
            trained = (swarm.folder / f"{name}.trained").read_text("ascii").split()
            self.assertEqual(len(trained), len(set(trained)), f"{name} has repeated a round")
            self.assertIn(str(swarm.rounds_max), trained)
            self.assertIn(len(trained) - count, range(COUNT_SHORTFALL_MAX + 1), name)

    def test_a_script_returns_to_a_ring_without_its_disk(self):
        self.check_return(self.swarm("ring", 4, ScriptSwarm), keeps_disk=False)

    def test_a_client_returns_to_gossip_with_a_robust_rule(self):
        swarm = self.swarm("gossip", 5, ClientSwarm)
        swarm.settings["aggregation"] = {"byzantine": 1}
        self.check_return(swarm, keeps_disk=True)


if __name__ == "__main__":
    swarm_case.main()
