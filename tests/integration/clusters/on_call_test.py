#!/usr/bin/env python3
"""Real hosts get into trouble, and a real Prometheus answers the dashboard's queries and alerts.

Usage: on_call_test.py STARLING. The queries and the rules are those that are shipped, with seconds
in place of minutes, so that a round of a minute stands for one of an hour.
"""
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/integration"))
import hosts  # noqa: E402
from prometheus_test import fetch, listening_on, query, running, wait_for  # noqa: E402

SCRIPT = """import time, numpy, starling
node = starling.this_node()
weights = [numpy.random.default_rng(0).random(node.config["size"], "f")]
for round in starling.attach(weights).rounds():
    time.sleep(node.config[f"pause{node.number}"])
    noise = numpy.random.default_rng([node.number, round.number]).random(len(weights[0]), "f")
    weights[0] = weights[0] + noise
    round.submit(examples=10)
"""
PROMETHEUS = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
              "--web.listen-address=127.0.0.1:0"]
AWAITED = "Who is awaited, and for how long"
PHASE = "What each host does, and for how long"
WAITING = "Share of the time spent waiting for each host"
UNUSED = "Hosts whose updates are not used"
UNFINISHED = "Hosts of each unfinished run"


def faster(text):
    return re.sub(r"\b(\d+)m\b", r"\1s", text)


class OnCall(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        ports = hosts.free_ports(6)
        self.ports, self.pages = ports[:3], [f"127.0.0.1:{port}" for port in ports[3:]]
        self.fleet = hosts.Fleet(self.starling, self.folder,
                                 [f"127.0.0.1:{port}" for port in self.ports], 1)
        self.addCleanup(self.fleet.close)
        self.fleet.flags = {name: ["--metrics", page] for name, page in zip("abc", self.pages)}
        board = json.loads((ROOT / "deploy/monitoring/grafana.json").read_text())
        self.panels = {one["title"]: faster(one["targets"][0]["expr"]) for one in board["panels"]}
        (self.folder / "alerts.yml").write_text(
            faster((ROOT / "deploy/monitoring/alerts.yml").read_text()))
        (self.folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "500ms", "evaluation_interval": "500ms"},
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{"job_name": "starling", "static_configs": [
                {"targets": [page], "labels": {"instance": name}}
                for name, page in zip("abc", self.pages)]}]}))
        self.prometheus = self.enterContext(running(
            PROMETHEUS, self.folder, "prometheus.log"))
        self.server = self.until("Prometheus listens", lambda: listening_on(self.folder))

    def until(self, what, probe):
        return wait_for(what, probe, self.prometheus)

    def start(self, swarm, nodes=3):
        self.fleet.write(f"swarm: {{nodes: {nodes}}}\ntopology: {{kind: star}}\n"
                         f"{swarm}\nhosts:\n")
        for name in "abc":
            self.fleet.flags[name] += ["--set", f"checkpoint.path={name}.checkpoint"]
        self.fleet.start()

    def start_script(self, pauses, size=4, rounds=""):
        (self.folder / "train.py").write_text(SCRIPT)
        config = [f"size={size}", *(f"pause{i}={pause}" for i, pause in enumerate(pauses))]
        self.start(f"rounds: {{max: 99999, {rounds}}}\n"
                   f"script: {{file: train.py, config: {config}}}")

    def panel(self, title, *labels):
        return {tuple(row[label] for label in labels): value
                for row, value in query(self.server, self.panels[title])}

    def alerts(self, *labels):
        return {tuple(row.get(label) for label in ("alertname", *labels))
                for row, _ in query(self.server, 'ALERTS{alertstate="firing"}')}

    def await_wait(self, waiting, host, state, seconds):
        self.until(f"{waiting} waits for {host}, which is {state}", lambda: self.panel(
            AWAITED, "instance", "host", "state").get((waiting, host, state), 0) > seconds)

    def check_long_round(self, rounds):
        self.start_script([0, 0, 3600], rounds=rounds)
        self.await_wait("a", "c", "computing", 25)
        self.assertEqual(set(self.panel(AWAITED, "instance", "host")), {("a", "c"), ("b", "a")})
        phases = self.panel(PHASE, "instance", "phase")
        self.assertEqual(set(phases), {("a", "waiting"), ("b", "waiting"), ("c", "training")})
        self.assertGreater(min(phases.values()), 20)
        self.assertGreater(self.panel("Time of a round by phase", "instance", "phase")
                           ["c", "training"], 4)
        self.assertEqual(query(self.server, 'max_over_time(ALERTS{alertname!="StarlingDown", '
                               'alertstate="firing"}[20s])'), [])

    def test_prometheus_accepts_the_query_of_every_panel(self):
        self.until("Prometheus answers", lambda: query(self.server, "vector(1)"))
        for title, expression in self.panels.items():
            self.assertTrue(query(self.server, f"({expression}) or vector(1)"), title)

    def test_a_long_round_shows_who_computes_and_raises_nothing(self):
        self.check_long_round("")

    def test_so_it_does_with_a_deadline_of_the_user(self):
        self.check_long_round("deadline: 2h")

    def test_a_straggler_is_named_and_raises_an_alert(self):
        self.start_script([0.3, 0.3, 3], rounds="quorum: 0.6")
        self.until("the alert", lambda: ("StarlingMemberKeptOut", "c") in self.alerts("host"))
        self.assertEqual(self.alerts("host"), {("StarlingMemberKeptOut", "c")})
        unused = self.panel(UNUSED, "instance", "host")
        self.assertGreater(unused["a", "c"], 0.9)
        self.assertLess(unused["a", "b"], 0.2)
        self.assertGreater(self.panel("Slowest host", "instance", "host")["a", "c"], 0.9)
        missed = query(self.server, 'starling_rounds_missed_total{host="c", instance="a"} '
                                    '/ ignoring(host) starling_rounds_total')
        self.assertGreater(missed[0][1], 0.8)

    def test_a_slow_link_shows_as_a_transfer(self):
        """c reaches the root through a link that needs three seconds for an update."""
        for number, name in (0, "a"), (2, "c"):  # either may dial
            link = hosts.Relay(self.ports[number], 0, 270_000)
            self.addCleanup(link.close)
            self.fleet.flags[name] += ["--listen", self.fleet.addresses[number]]
            self.fleet.addresses[number] = f"127.0.0.1:{link.port}"
        self.fleet.nodes["b"] = 0
        (self.folder / "train.py").write_text(SCRIPT)
        self.start("rounds: {max: 999}\nscript: {file: train.py, "
                   "config: [size=200000, pause0=0.1, pause1=0.1]}", nodes=2)
        self.await_wait("a", "c", "transferring", 1)

        def transfers():
            spent = self.panel("Time of a round by phase", "instance", "phase")
            return spent.get(("c", "transfer"), 0) > 3 * spent.get(("c", "waiting"), 9)
        self.until("c transfers", transfers)
        self.until("a waits for c", lambda: self.panel(WAITING, "instance", "host")["a", "c"] > 0.7)

    def test_a_liar_is_named_by_its_host_and_each_update_counts_once(self):
        self.fleet.nodes = {"a": 3, "b": 3, "c": 1}
        self.start("rounds: {max: 99999}\nfaults: {work: 200ms}\nmodel: {kind: softmax}\n"
                   "data: {kind: digits, samples: 700, side: 8}\n"
                   "adversaries: {nodes: [6], attack: sign_flip, scale: 10}\n"
                   "aggregation: {rule: multi_krum, byzantine: 1}", nodes=7)
        self.until("the alert", lambda: ("StarlingMemberKeptOut", "c") in self.alerts("host"))
        unused = self.panel(UNUSED, "instance", "host")
        self.assertEqual([host for (_, host), share in unused.items() if share > 0.99], ["c"])
        reference = (ROOT / "docs/reference/metrics.md").read_text()
        documented = re.search(r"promql\n(.*?)```", reference, re.S)[1]
        self.assertAlmostEqual(query(self.server, faster(documented))[0][1], 3 / 7, delta=0.02)
        self.assertIn("accepted 4  rejected 3", self.fleet.log("a"))

    def test_a_root_that_is_gone_is_awaited_and_a_run_without_hosts_raises_an_alert(self):
        self.start_script([0.2] * 3)
        self.until("three hosts", lambda: list(self.panel(UNFINISHED).values()) == [3])
        self.until("a few scrapes", lambda: query(self.server, "starling_round > 10"))
        self.fleet.signal("a", signal.SIGTERM)
        self.await_wait("b", "a", "gone", 1)
        self.until("the alert", lambda: ("StarlingRoundsStalled",) in self.alerts())
        self.assertNotIn(("StarlingRunAbandoned",), self.alerts())
        for name in "bc":
            self.fleet.signal(name, signal.SIGTERM)
        self.until("the alert", lambda: ("StarlingRunAbandoned",) in self.alerts())
        self.assertEqual(list(self.panel(UNFINISHED).values()), [0])
        self.fleet.wait()
        self.fleet.start()
        self.until("its end", lambda: ("StarlingRunAbandoned",) not in self.alerts())

    def test_a_finished_run_raises_nothing(self):
        self.start("rounds: {max: 40}\nfaults: {work: 300ms}\nmodel: {kind: softmax}\n"
                   "data: {kind: digits, samples: 300, side: 8}")
        page = self.until("a page", lambda: (text := fetch(f"http://{self.pages[0]}/metrics"))
                          and "starling_run_unfinished" in text and text)
        self.assertEqual(subprocess.run(["promtool", "check", "metrics"], input=page,
                                        text=True, check=False).returncode, 0)
        self.assertEqual(set(self.fleet.wait().values()), {0})
        self.until("ten seconds without hosts",
                   lambda: query(self.server, "sum(max_over_time(up[10s])) == 0"))
        self.assertEqual((self.alerts(), self.panel(UNFINISHED)), (set(), {}))


if __name__ == "__main__":
    OnCall.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    os.environ["PYTHONPATH"] = str(OnCall.starling.parents[1] / "python")
    unittest.main(verbosity=2)
