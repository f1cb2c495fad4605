#!/usr/bin/env python3
"""examples/anywhere.yaml trains in each topology in one process, on hosts, and with boards.

Usage: anywhere_test.py STARLING [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/integration"))
import emulated_network  # noqa: E402
from hosts import clean_environment  # noqa: E402

EXAMPLE = (ROOT / "examples/anywhere.yaml").read_text(encoding="utf-8")
WITHOUT_HOSTS = EXAMPLE.partition("  list:\n")[0]
RADIO = re.sub(r"(?m)^# ", "", re.search(r"# radio:\n(#   .*\n)+", EXAMPLE)[0])
NAMES = "ant", "bee", "cat"


class Anywhere(unittest.TestCase):
    starling = None

    def setUp(self):
        if why := emulated_network.possible():
            self.assertNotIn("CI", os.environ, why)
            self.skipTest(why)
        self.network = emulated_network.Network(len(NAMES))
        self.addCleanup(self.network.close)

    def call(self, folder, *words):
        done = subprocess.run([self.starling, *words], cwd=folder, capture_output=True, text=True,
                              timeout=600, env=clean_environment(), check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def start_hosts(self, folder):
        self.call(folder, "provision", "swarm.yaml", "-o", "hosts")
        path = f"{os.path.dirname(self.starling)}:{os.environ['PATH']}"
        hosts = [self.enterContext(subprocess.Popen(
            [*self.network.inside(i), f"hosts/{name}/start.sh"], cwd=folder, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env={**clean_environment(), "PATH": path})) for i, name in enumerate(NAMES)]
        for host in hosts:
            self.addCleanup(host.kill)
        for host in hosts:
            said = host.stdout.read()
            self.assertEqual(host.wait(), 0, said)
        return [folder / "hosts" / name / "report" for name in NAMES]

    def train(self, kind, swarm):
        """Returns the first run.json, once all processes have one verified model."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, address in zip(NAMES, self.network.addresses):
            swarm = swarm.replace(f"{name}.example", address)
        (folder / "swarm.yaml").write_text(swarm.replace("kind: ring", f"kind: {kind}"), "utf-8")
        on_hosts = "  list:\n" in swarm
        if on_hosts:
            reports = self.start_hosts(folder)
        else:
            self.call(folder, "keygen", "-o", "run.key")
            self.call(folder, "run", "swarm.yaml", "--report", "out", "--key", "run.key")
            reports = [folder / "out"]
        runs = [json.loads((report / "run.json").read_text("utf-8")) for report in reports]
        if not on_hosts:  # one process has nothing to pool
            runs[0]["swarm_model"] = {"hash": runs[0]["model_hash"],
                                      "accuracy": runs[0]["accuracy"]}
        for report, run in zip(reports, runs):
            self.assertEqual(run["swarm_model"], runs[0]["swarm_model"])
            found = json.loads(self.call(folder, "verify", report, "--json"))
            self.assertEqual(found.get("result_signers", []), list(NAMES) * on_hosts)
            self.assertIn(run["swarm_model"]["hash"].encode(),
                          (report / "model.safetensors").read_bytes())
        return runs[0]

    def test_each_topology_ends_with_one_model_wherever_it_runs(self):
        for kind in "gossip", "ring", "hierarchical":
            with self.subTest(kind):
                alone, hosts, boards = (self.train(kind, swarm) for swarm in (
                    WITHOUT_HOSTS, EXAMPLE, WITHOUT_HOSTS + RADIO))
                accuracies = [run["swarm_model"]["accuracy"] for run in (alone, hosts, boards)]
                print(kind, accuracies)
                self.assertEqual(hosts["swarm_model"]["hash"], alone["model_hash"])
                self.assertLessEqual(max(accuracies) - min(accuracies), 0.02)
                self.assertGreater(min(accuracies), 0.8)
                self.assertEqual([one["final_models"] for one in boards["agents"].values()], [1, 1])

    def test_boards_and_servers_share_a_ring_across_hosts_under_a_robust_rule(self):
        rest = f"{RADIO}  images: {ROOT / 'build/firmware'}\naggregation: {{rule: median}}\n"
        alone, run = (self.train("ring", swarm + rest) for swarm in (WITHOUT_HOSTS, EXAMPLE))
        print("median", alone["swarm_model"], run["swarm_model"])
        self.assertAlmostEqual(run["swarm_model"]["accuracy"], alone["accuracy"], delta=0.02)
        self.assertTrue(all(one["updates"] > 6 for one in run["agents"].values()), run["agents"])


if __name__ == "__main__":
    Anywhere.starling = os.path.abspath(sys.argv.pop(1))
    unittest.main()
