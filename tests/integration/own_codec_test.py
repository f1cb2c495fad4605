#!/usr/bin/env python3
"""Hosts send each other tensors by a codec that a program brings along.

Usage: own_codec_test.py PROGRAM [UNITTEST OPTION]…
"""
import pathlib
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: packed, nodes: 4, seed: 7}
topology: {kind: ring}
rounds: {max: 3, deadline: 10s, quorum: 1.0}
model: {kind: mlp, layers: [784, 128, 10]}
data: {kind: digits, samples: 400}
hosts:
"""


class OwnCodec(unittest.TestCase):
    program = None

    def run_hosts(self, compression):
        with tempfile.TemporaryDirectory(prefix="starling-codec-") as folder:
            addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(2)]
            fleet = hosts.Fleet(self.program, folder, addresses)
            self.addCleanup(fleet.close)
            fleet.write(f"{SWARM}  compression: {compression}\n")
            fleet.start()
            self.assertEqual(set(fleet.wait().values()), {0}, [fleet.log(n) for n in fleet.names])
            return fleet.result("a")

    def test_models_are_the_same_and_shorter(self):
        plain, zstd, planes = (self.run_hosts(chain) for chain in ("none", "zstd:1", "planes"))
        self.assertEqual(planes["model_hash"], plain["model_hash"])
        between = [result["between_hosts"] for result in (zstd, planes)]
        saved = [each["bytes_saved"] / (each["bytes_saved"] + each["bytes_sent"])
                 for each in between]
        self.assertGreater(saved[1], 1.3 * saved[0])


if __name__ == "__main__":
    OwnCodec.program = str(pathlib.Path(sys.argv[1]).resolve())
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
