#!/usr/bin/env python3
"""A real Prometheus alerts on the mailbox of a slow aggregator, and the dashboard shows it.

Usage: mailbox_alert_test.py PYTHON_PACKAGE_FOLDER
The rules are those that are shipped, with seconds in place of minutes.
"""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/integration"))
from hosts import free_ports  # noqa: E402
from prometheus_test import fetch, listening_on, query, running, wait_for  # noqa: E402

# From its third round on, the rule waits for a line, while the nodes' heartbeats keep arriving.
SWARM = """
import itertools, sys, starling
calls = itertools.count(1)
def slow(updates, weights, byzantine):
    if next(calls) == 3:
        sys.stdin.readline()
    return updates.mean(axis=0)
starling.Swarm(nodes=int(sys.argv[2]), topology={"kind": "star"}, aggregation={"rule": slow},
               data={"kind": "digits", "samples": 400}, model={"kind": "softmax"},
               heartbeat={"interval": "100ms"}, faults={"work": "100ms"}).train(
    rounds=1_000_000, threads=2, metrics=sys.argv[1], progress=False)
"""
FIRING = 'ALERTS{alertname="StarlingMailboxGrows",alertstate="firing"}'


def actor_series(target):
    return sorted(re.findall(r"^(starling_actor_\S+|process_\S+) ", fetch(target) or "", re.M))


def check(folder):
    small, large = (f"127.0.0.1:{port}" for port in free_ports(2))
    rules = (ROOT / "deploy/monitoring/alerts.yml").read_text()
    (folder / "alerts.yml").write_text(re.sub(r"\b(\d+)m\b", r"\1s", rules))
    (folder / "prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
        "rule_files": ["alerts.yml"],
        "scrape_configs": [{"job_name": "starling", "static_configs": [{"targets": [large]}]}]}))
    board = json.loads((ROOT / "deploy/monitoring/grafana.json").read_text())
    panels = [one["expr"] for panel in board["panels"] for one in panel["targets"]
              if "starling_actor_m" in one["expr"]]
    with running([sys.executable, "-c", SWARM, large, "40"], folder, "swarm.log") as swarm, \
         running(["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                  "--web.listen-address=127.0.0.1:0"], folder, "prometheus.log") as prometheus:
        server = wait_for("Prometheus listens", lambda: listening_on(folder), prometheus)
        alerts = wait_for("the alert fires", lambda: query(server, FIRING), swarm)
        assert [labels["kind"] for labels, _ in alerts] == ["aggregator"], alerts
        longest = max(query(server, panels[0]), key=lambda row: row[1])
        assert longest[0]["kind"] == "aggregator" and longest[1] > 1000, longest
        assert fetch(f"http://{large}/healthz") == "ok\n"  # slow is not dead

        swarm.stdin.write(b"\n")
        swarm.stdin.flush()
        wait_for("the alert ends", lambda: not query(server, FIRING), swarm)
        for panel in panels:
            wait_for(panel, lambda panel=panel: query(server, panel), swarm)
        waited = 'starling_actor_mailbox_seconds_bucket{kind="aggregator",le="%s"}'
        assert query(server, f"{waited % '+Inf'} > ignoring(le) {waited % 1}")
        subprocess.run(["promtool", "check", "metrics"], input=fetch(f"http://{large}/metrics"),
                       text=True, check=True)

        with running([sys.executable, "-c", SWARM, small, "3"], folder, "small.log") as other:
            wait_for("the same series for 3 nodes as for 40", lambda: actor_series(
                f"http://{small}/metrics") == actor_series(f"http://{large}/metrics"), other)


if __name__ == "__main__":
    os.environ["PYTHONPATH"] = sys.argv[1]
    with tempfile.TemporaryDirectory() as scratch:
        check(pathlib.Path(scratch))
