"""A base for tests whose provisioned hosts run on loopback, and are judged by `verdict`."""
import os
import sys
import tempfile
import unittest

from provisioned import Swarm


class LoopbackSwarm(Swarm):
    """No host may fail, and all run this release."""
    may_fail = unlisted = ()
    has_earlier_defaults = is_defended = False


class SwarmCase(unittest.TestCase):
    program = None

    def swarm(self, topology, count, kind=LoopbackSwarm):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="starling-healing-"))
        swarm = kind(self.program, folder, topology, count)
        swarm.settings["faults"]["work"] = "400ms"
        self.addCleanup(print_last_lines, swarm)
        self.addCleanup(swarm.close)
        return swarm


def print_last_lines(swarm):
    """unittest shows them only for a failed test."""
    for host in swarm.hosts:
        print(f"--- {host.name}\n{host.log.read_text(errors='replace')[-1000:]}")


def counts(swarm):
    """The signed count of each site, by name."""
    return {site["host"]: site["rounds"]
            for site in swarm.up()[0].result()["result_record"]["sites"]}


def main():
    SwarmCase.program = os.path.abspath(sys.argv.pop(1))
    unittest.main(buffer=True)
