#!/usr/bin/env python3
"""What provisioned hosts log, export and show is true: when all is well, and after a ban.

Usage: host_views_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import json
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import hosts

SWARM = """\
swarm: {name: views, nodes: 4, seed: 7}
topology: {kind: mesh}
rounds: {max: 1000000, deadline: 20s}
model: {kind: mlp, layers: [auto, 64, auto]}
strategy: {kind: sgd, learning_rate: 0.03, batch: 4, local_steps: 1}
data: {kind: csv, path: "data/{host}.csv", test_fraction: 0.5}
faults: {work: 50ms}
hosts:
  return_within: 2s
  compression: delta+top_k:0.05+int8
  list:
    - {name: north, address: "127.0.0.1:PORT", nodes: 1}
    - {name: south, address: "127.0.0.1:PORT", nodes: 1, columns: [sugar: 0.0555]}
    - {name: west, address: "127.0.0.1:PORT", nodes: 1}
    - {name: guest1, nodes: 1, peer: invited by north}
"""
NAMES = ("north", "south", "west")


def fetch(address, path):
    request = urllib.request.Request(f"http://{address}{path}", headers=hosts.found_token(address))
    with urllib.request.urlopen(request, timeout=30) as answer:
        return answer.read().decode()


class Views(unittest.TestCase):
    starling = source = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-views-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        shutil.copytree(self.source / "examples/hospitals/data", self.folder / "data")
        small = self.folder / "data/west.csv"
        small.write_text("".join(small.read_text("utf-8").splitlines(True)[:31]), "utf-8")
        ports = hosts.free_ports(6)
        text = re.sub("PORT", lambda _: str(ports.pop()), SWARM)
        (self.folder / "swarm.yaml").write_text(text, "utf-8")
        self.metrics, self.metrics_of_west, self.page = (f"127.0.0.1:{port}" for port in ports)
        self.provisioned = self.call("provision", "swarm.yaml")
        self.fleet = hosts.Fleet(self.starling, self.folder, [])  # for its logs and signals
        self.addCleanup(self.fleet.close)

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, check=False,
                              capture_output=True, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def start(self):
        """Each table is named from here, not from the host's folder."""
        flags = {"north": ["--metrics", self.metrics, "--page", self.page], "south": [],
                 "west": ["--metrics", self.metrics_of_west]}
        for name in NAMES:
            with open(self.folder / f"{name}.log", "w", encoding="utf-8") as log:
                self.fleet.running[name] = subprocess.Popen(
                    [f"hosts/{name}/start.sh", "--data", f"data/{name}.csv", "--progress", "0",
                     *flags[name]], cwd=self.folder, stdout=log, stderr=log,
                    env={**hosts.clean_environment(), "STARLING": self.starling})
        for name in NAMES:
            self.assertTrue(self.fleet.wait_for_round(name, 20), self.fleet.log(name)[-1500:])

    def logs(self, name, wanted):
        self.assertTrue(self.fleet.wait_for_line(name, lambda line: line == wanted),
                        self.fleet.log(name)[-1500:])

    def result(self, name):
        return json.loads((self.folder / f"hosts/{name}/report/run.json").read_text("utf-8"))

    def assert_no_alert(self):
        """With the values that north exports now, held for a quarter of an hour."""
        if not shutil.which("promtool"):
            return
        rules = self.source / "deploy/monitoring/alerts.yml"
        series = re.findall(r"^(starling_(?:peer|counted)\S+) ([\d.]+)$",
                            fetch(self.metrics, "/metrics"), re.M)
        self.assertIn('starling_counted_ratio{node="2"}', dict(series))
        (self.folder / "alerts_test.yml").write_text(json.dumps({
            "rule_files": [str(rules)],
            "tests": [{"interval": "1m",
                       "input_series": [{"series": name, "values": f"{value}+0x15"}
                                        for name, value in series],
                       "promql_expr_test": [
                           {"expr": "ALERTS", "eval_time": "15m", "exp_samples": []}]}]}), "utf-8")
        done = subprocess.run(["promtool", "test", "rules", "alerts_test.yml"], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def connections(self, address):
        return json.loads(self.call("status", address, "--json"))["hosts"][0]["connections"]

    def test_provision_and_node_say_where_the_peer_ids_are(self):
        self.assertIn("guest1 is a slot and has no folder", self.provisioned)
        self.assertNotIn("--listen", self.provisioned)
        self.assertIn("the peer ids is hosts/swarm.yaml", self.provisioned)
        self.assertIn("hosts/NAME/start.sh", self.call(
            "node", "swarm.yaml", "--as", "north", "--key", "hosts/north/node.key", status=2))
        self.assertIn("no guest is known", self.call("ban", "swarm.yaml", "guest1", status=2))

    def test_banning_and_lifting_keep_the_comments_of_the_file(self):
        bans, peer = self.folder / "edited.bans", "1" * 64
        bans.write_text("# note")
        self.call("ban", "swarm.yaml", peer, "--bans", bans.name, "--reason", "first")
        self.call("ban", "swarm.yaml", peer, "--bans", bans.name)
        self.assertEqual(bans.read_text(), f"# note\n{peer} {peer}: by hand\n")
        self.call("ban", "swarm.yaml", peer, "--bans", bans.name, "--lift")
        self.assertEqual(bans.read_text(), "# note\n")

    def test_a_healthy_swarm_looks_healthy_and_a_ban_is_told_to_both_sides(self):
        self.start()
        self.assert_no_alert()
        self.assertEqual(self.connections(self.metrics), 2)
        self.assertRegex(self.fleet.log("south"), r"\nround 20/.*  live 3 ")
        members = json.loads(fetch(self.page, "/api/v1/members"))
        self.assertEqual(members["host"], "north")
        self.assertEqual({node["host"]: node["state"] for node in members["nodes"]},
                         {"north": "there", "south": "there", "west": "there", "guest1": "free"})

        (self.folder / "hosts/north/swarm.bans").write_text("oops\n")
        self.assertTrue(self.fleet.wait_for_line(
            "north", lambda line: line.endswith("digits; the bans stay as they were")))
        (self.folder / "hosts/north/swarm.bans").unlink()
        for name in ("north", "south"):
            self.assertIn("is banned in", self.call("ban", f"hosts/{name}/swarm.yaml", "west"))
            self.logs(name, "host west: is banned: by hand")
            self.logs("west", f"host {name}: has banned this host")
            if name == "north":
                self.assertEqual(self.connections(self.metrics_of_west), 1)
        self.assertEqual(self.fleet.wait("west"), {"west": 1})
        self.assertEqual(self.result("west")["stopped_by"], "banned")
        self.assertIn("banned by north, south", self.result("west")["detail"])
        self.assertNotRegex(self.fleet.log("north"), "west: (no connection|is gone)")

        for name in ("north", "south"):
            self.fleet.signal(name, signal.SIGTERM)
        self.fleet.wait()
        south = self.result("south")
        self.assertEqual(south["bytes_sent"], south["between_hosts"]["bytes_sent"])
        self.assertLess(south["bytes_sent"], south["bytes_encoded"] / 2)
        self.assertIn("to other hosts", self.fleet.log("south"))


if __name__ == "__main__":
    Views.starling = str(pathlib.Path(sys.argv[1]).resolve())
    Views.source = pathlib.Path(sys.argv[2]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
