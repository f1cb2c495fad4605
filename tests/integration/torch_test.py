#!/usr/bin/env python3
"""TorchScript modules in a swarm: they learn, and their weights are the same bits in both places.

Usage: torch_test.py STARLING
"""
from __future__ import annotations

import json
import pathlib
import shutil
import struct
import subprocess
import sys
import tempfile
import unittest

import torch

from torchscript import modules

BINARY = pathlib.Path(sys.argv[1]).resolve()


def tensors(path: pathlib.Path) -> dict[str, torch.Tensor]:
    """What a safetensors file holds."""
    data = path.read_bytes()
    size = struct.unpack("<Q", data[:8])[0]
    header = json.loads(data[8:8 + size])
    header.pop("__metadata__", None)
    found = {}
    for name, about in header.items():
        begin, end = (8 + size + offset for offset in about["data_offsets"])
        numbers = torch.frombuffer(bytearray(data[begin:end]), dtype=torch.float32)
        found[name] = numbers.reshape(about["shape"])
    return found


class Modules(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_swarm(self, rounds: int, **more: object) -> subprocess.CompletedProcess[str]:
        (self.folder / "swarm.yaml").write_text(json.dumps({
            "swarm": {"nodes": 10}, "topology": {"kind": "mesh"}, "rounds": {"max": rounds},
            "model": {"kind": "torchscript", "path": "net.pt"},
            "strategy": {"learning_rate": 0.1, "local_steps": 10},
            "data": {"kind": "digits", "samples": 2000, "side": 12},
            "aggregation": {"rule": "trimmed_mean", "byzantine": 2},
            "adversaries": {"count": 2}, "evaluation": {"every": 0}, **more}))
        return subprocess.run([BINARY, "run", self.folder / "swarm.yaml", "--json", "-", "--quiet",
                               "--report", self.folder / f"out{rounds}"],
                              capture_output=True, text=True, check=False)

    def test_a_module_learns_beside_liars(self) -> None:
        net = modules.convolutional()
        shutil.copy(modules.HERE / "convolutional.pt", self.folder / "net.pt")
        done = self.run_swarm(15)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(json.loads(done.stdout)["accuracy"], 0.85)
        learned = tensors(self.folder / "out15" / "model.safetensors")
        mine = {name: one for name, one in net.state_dict().items() if one.is_floating_point()}
        self.assertEqual(set(learned), set(mine))
        net.load_state_dict(learned, strict=False)  # back to PyTorch
        self.assertFalse(torch.equal(learned["1.running_mean"], torch.zeros(8)))

    def test_weights_are_the_same_bits(self) -> None:
        net = modules.linear()
        shutil.copy(modules.HERE / "linear.pt", self.folder / "net.pt")
        done = self.run_swarm(1, strategy={"learning_rate": 1e-30, "local_steps": 1},
                              adversaries={"count": 0}, aggregation={"rule": "median"})
        self.assertEqual(done.returncode, 0, done.stderr)
        for name, one in tensors(self.folder / "out1" / "model.safetensors").items():
            self.assertTrue(torch.equal(one, net.state_dict()[name]), name)

    def test_what_does_not_fit_is_refused(self) -> None:
        shutil.copy(modules.HERE / "too_small.pt", self.folder / "net.pt")
        done = self.run_swarm(1)
        self.assertEqual(done.returncode, 2)
        self.assertIn("net.pt: ", done.stderr)
        (self.folder / "net.pt").write_text("no module")
        self.assertEqual(self.run_swarm(1).returncode, 2)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
