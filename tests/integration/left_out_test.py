#!/usr/bin/env python3
"""Builds the program with each optional part off, and with all of them off.

Each build must train the same model as the full program, and name the option where the part is
asked for. Usage: left_out_test.py SOURCE BUILD [unittest options]
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from hosts import free_ports

SOURCE, BUILD = (pathlib.Path(word) for word in sys.argv[1:3])
# As deep as BUILD and with its settings, so that the compile cache has every unchanged unit.
FOLDER = BUILD.with_name(BUILD.name + "-left-out")
SETTINGS = ("CMAKE_BUILD_TYPE", "CMAKE_CXX_COMPILER", "CMAKE_C_COMPILER", "STARLING_SANITIZE",
            "STARLING_UNITY", "STARLING_QUICK")
PARTS = ("JOBS", "ONNX", "WEBSOCKET", "NAT", "RADIO", "DEVICES", "BENCHMARKS", "KNOWLEDGE", "ROS",
         "FEDERATION")
PROGRAM = FOLDER / "bin" / "starling"
FULL_PROGRAM = BUILD / "bin" / "starling"

SWARM = """swarm: {nodes: 4, seed: 7}
topology: {kind: star}
rounds: {max: 3}
model: {kind: mlp, layers: [64, 16, 10]}
data: {kind: digits, samples: 400, side: 8}
"""


def build_without(*parts):
    cache = (BUILD / "CMakeCache.txt").read_text().splitlines()
    options = ["-D" + line for line in cache if line.split(":")[0] in SETTINGS]
    options += [f"-DSTARLING_{part}={'OFF' if part in parts else 'ON'}" for part in PARTS]
    environment = dict(os.environ, CCACHE_BASEDIR=str(SOURCE), CCACHE_NOHASHDIR="1")
    for command in (["cmake", "-S", SOURCE, "-B", FOLDER, "-G", "Ninja", *options],
                    ["cmake", "--build", FOLDER, "--target", "starling"]):
        subprocess.run(command, env=environment, check=True)


def tearDownModule():
    shutil.rmtree(FOLDER, ignore_errors=True)


class LeftOut(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "swarm.yaml").write_text(SWARM)

    def call(self, *words, program=PROGRAM):
        return subprocess.run([program, *words], cwd=self.folder, capture_output=True, text=True,
                              timeout=120, check=False)

    def model_hash(self, program):
        done = self.call("run", "swarm.yaml", "--quiet", "--json", "-", program=program)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)["model_hash"]

    def names(self, part, *words):
        done = self.call(*words)
        self.assertIn(done.returncode, (1, 2), (words, done.stderr))
        self.assertIn(f"-DSTARLING_{part}=ON", done.stderr, words)

    def does_not_link(self, library):
        def linked(program):
            return subprocess.check_output(["readelf", "--dynamic", program], text=True)
        self.assertIn(library, linked(FULL_PROGRAM))
        self.assertNotIn(library, linked(PROGRAM))

    def write_hosts(self, pattern):
        """Two hosts, with addresses of this pattern."""
        lines = []
        for name, port in zip("ab", free_ports(2)):
            peer = self.call("keygen", "-o", f"{name}.key").stdout.strip()
            address = pattern.format(port=port)
            lines.append(f'    - {{name: {name}, address: "{address}", nodes: 2, peer: {peer}}}\n')
        hosts = "hosts:\n  start_within: 2s\n  return_within: 1s\n  list:\n" + "".join(lines)
        (self.folder / "hosts.yaml").write_text(SWARM + hosts)

    def check_jobs(self):
        for words in (["serve"], ["worker"], ["job", "run", "--wasm", "a.wat"], ["verify", "a"]):
            self.names("JOBS", *words)
        self.assertEqual(self.call("run", "swarm.yaml", "--report", "run").returncode, 0)
        self.assertEqual(self.call("verify", "run").returncode, 0)
        self.does_not_link("libsqlite3")

    def check_onnx(self):
        self.assertEqual(self.call("run", "swarm.yaml", "--report", "run").returncode, 0)
        self.names("ONNX", "export", "run", "-o", "model.onnx")
        self.assertFalse((self.folder / "model.onnx").exists())
        self.names("ONNX", "program", "run", "glm", "--data", "sites")
        self.names("ONNX", "run", "swarm.yaml", "--set", "program.file=study.onnx")

    def check_websocket(self):
        self.write_hosts("ws://127.0.0.1:{port}")
        self.names("WEBSOCKET", "node", "hosts.yaml", "--as", "a", "--key", "a.key")

    def check_nat(self):
        self.names("NAT", "rendezvous", "--listen", "127.0.0.1:0")
        self.write_hosts("nat://127.0.0.1:{port}")
        self.names("NAT", "node", "hosts.yaml", "--as", "a", "--key", "a.key")
        self.does_not_link("libminiupnpc")

    def check_radio(self):
        self.names("RADIO", "enroll", "swarm.yaml")
        self.names("RADIO", "run", SOURCE / "examples" / "radio_fleet.yaml")

    def check_devices(self):
        for device in ("opencl", "cuda"):
            self.names("DEVICES", "run", "swarm.yaml", "--set", f"strategy.device={device}")

    def check_knowledge(self):
        self.names("KNOWLEDGE", "agent")

    def check_ros(self):
        self.names("ROS", "ros", "drive", "policy.onnx")
        self.does_not_link("libddsc")

    def check_federation(self):
        self.names("FEDERATION", "site", "serve", "north")

    def check_benchmarks(self):
        self.names("BENCHMARKS", "bench", "train", "--rounds", "1")

    def test_each_part_alone(self):
        for part in PARTS:
            with self.subTest(part):
                self.setUp()
                build_without(part)
                self.assertEqual(self.model_hash(PROGRAM), self.model_hash(FULL_PROGRAM))
                getattr(self, f"check_{part.lower()}")()

    def test_every_part_at_once(self):
        build_without(*PARTS)
        self.assertEqual(self.model_hash(PROGRAM), self.model_hash(FULL_PROGRAM))
        self.assertIn("needs the module jobs", self.call("--help").stdout)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
