#!/usr/bin/env python3
"""The live page, the REST interface around a training, who is refused, and what Prometheus sees.

Usage: site_test.py STARLING [UNITTEST OPTION]…   leaves screenshots beside npm's folder
"""
import json
import re
import shutil
import socket

import standing
from standing import ROOT, hosts, until
import prometheus_test

SWARM = """\
swarm: {name: "<i>digits</i>", nodes: 12, seed: 7}
topology: {kind: mesh}
rounds: {max: 100000, quorum: 0.9, deadline: 1min}
model: {kind: softmax}
data: {kind: digits, side: 8, samples: 5000}
aggregation: {rule: multi_krum, byzantine: 2}
adversaries: {count: 2, attack: sign_flip, scale: 4}
faults: {work: 100ms, absences: [{node: 3, from: 4, until: 100000}]}
"""


class Site(standing.Standing):
    def setUp(self):
        super().setUp()
        (self.folder / "swarm.yaml").write_text(SWARM)

    def in_chromium(self, name, *token):
        """Without a token to type, it follows the link that a server prints on a terminal."""
        url = self.api.url
        if not token:
            url += "/#token=" + self.api.headers["Authorization"].removeprefix("Bearer ")
        return json.loads(self.call(
            "node", ROOT / "tests/integration/serve/page.mjs", shutil.which("chromium"),
            url, self.npm().parent / name, *token, NODE_PATH=self.npm()))

    def test_the_page_shows_members_and_jobs_and_another_origin_can_do_nothing(self):
        api = self.serve("swarm.yaml")
        self.worker("--name", "<b>worker</b>")
        api.result(api.submit(dataset=[2, 3]))
        api.result(api.submit(standing.module("(unreachable)"), dataset=[2]))
        waiting = api.submit(dataset=[2], needs=["<u>gpu</u>"])
        until(lambda: api("GET", "training")["round"] > 20)
        found = self.in_chromium("page")
        self.assertEqual((found["errors"], found["narrow_width"]), ([], 380))
        self.assertEqual(found["address"], api.url + "/")
        self.assertEqual((found["kept_out"][-2:], found["gone"]),
                         (["member10", "member11"], ["member3"]))
        for words in "<i>digits</i>", "<b>worker</b>", "1 completed", "outvoted", "a second":
            self.assertIn(words, found["text"])
        self.assertRegex(found["text"], rf"(?s){waiting[:8]}.*<u>gpu</u>.*failed.*unreachable")
        self.assertEqual(found["read_by_stranger"], [""] * 3)
        self.assertEqual(api.metric('api_refused_total{reason="other_origin"}'), 3)
        self.assertEqual((len(api("GET", "jobs")["jobs"]), api("GET", "training")["state"]),
                         (3, "running"))

    def test_a_run_shows_a_thousand_members_to_whoever_has_the_token(self):
        self.serve("swarm.yaml", self.token(), "--set=swarm.nodes=1000", "--set=topology.kind=star",
                   "--set=aggregation.rule=median", "--set=adversaries.count=60",
                   "--set=rounds.quorum=0.999", command="run")
        found = self.in_chromium("thousand", "a-token-for-this-test")
        self.assertEqual([line for line in found["errors"] if "401" not in line], [])
        self.assertIn("50 in a row", found["text"])

    def test_a_training_is_changed_stopped_asked_and_started_again(self):
        api = self.serve("swarm.yaml")
        until(lambda: api("GET", "training")["round"] > 10)
        self.assertEqual(api("POST", "training")["error"], "running")
        self.assertEqual(api("PATCH", "training", {"rule": "bulyan", "byzantine": 5})["error"],
                         "invalid")
        changed = api("PATCH", "training", {"rule": "mean"})["from_round"]
        until(lambda: api("GET", "training")["round"] > changed)
        api("DELETE", "training")
        rounds = api("GET", "rounds")["rounds"]
        self.assertEqual(["outvoted" in rounds[i]["refused"] for i in (5, changed)], [True, False])
        self.assertEqual(len(api("GET", "members")["nodes"]), 12)
        (self.folder / "model.safetensors").write_bytes(api("GET", "model"))
        self.assertEqual(api("POST", "predict", {"inputs": [[0.5] * 64] * 2})["rows"], json.loads(
            self.call("starling", "predict", "model.safetensors", "-", "--json",
                      given=(",".join(["0.5"] * 64) + "\n") * 2))["rows"])
        far = api("POST", "predict", {"inputs": [[200] * 64]})
        self.assertIn("far outside the training range", far["warnings"][0])
        for site in "nowhere", 5:
            self.assertEqual(api("POST", "predict", {"inputs": [[0] * 64], "site": site})["error"],
                             "invalid")
        self.assertIn("64 numbers", api("POST", "predict", {"inputs": [[1]]})["message"])
        for key in "data.path", "checkpoint.path", "strategy.command", "radio.agents":
            self.assertEqual(api("POST", "training", {"set": {key: "x"}})["error"], "not_settable")
        api("POST", "training", {"set": {"rounds.max": 2}})
        until(lambda: api("GET", "training")["state"] == "rounds_done")
        self.assertEqual(len(api("GET", "rounds")["rounds"]), 2)

    def test_the_openapi_file_is_valid_and_each_of_its_routes_is_served(self):
        api = self.serve()
        described = api("GET", "/openapi.json")
        (self.folder / "api.json").write_text(json.dumps(described))
        self.call("node", "-e", "require('@apidevtools/swagger-parser').validate('api.json')",
                  NODE_PATH=self.npm())
        for path, methods in described["paths"].items():
            for method in set(methods) - {"parameters"} if "events" not in path else ():
                self.assertNotRegex(str(api(method.upper(), path)),
                                    "nothing is served|not by that method|'failed'", path)

    def test_refusals_have_a_status_and_say_why(self):
        api = self.serve(self.token(), "--page-rate=20")
        self.assertEqual((api("GET", "/healthz"), api("GET", "/readyz")), (b"ok\n", b"ok\n"))
        self.assertEqual((api("GET", "jobs")["error"], api.status), ("no_token", 401))
        self.call("starling", "worker", "--server", api.url, status=1)
        api.headers["Authorization"] = "Bearer a-token-for-this-test"
        api("POST", "jobs", **{"Content-Length": str(52 << 20)})
        self.assertEqual(api.status, 413)
        for body, says in ((b"{", "not JSON"), (b"[" * 99 + b"]" * 99, "16 levels"),
                           ({}, "one of wasm"),
                           ({"task": "a", "datset": []}, "did you mean dataset"),
                           ({"task": "a", "dataset": [1, 2**31]}, "dataset[1]"),
                           ({"task": "a", "seconds": -1}, "seconds"), ({"task": 1}, "task: type"),
                           ({"wasm_base64": "?"},
                            "not base64"), ({"command": ["up"]}, "run, sweep"),
                           ({"command": ["run"], "files": {"../a": ""}}, "inside a folder")):
            self.assertIn(says, api("POST", "jobs", body)["message"])
            self.assertEqual(api.status, 400)
        (self.folder / "large").write_bytes(bytes(50 << 20))
        self.job("submit", "--wasm=large", self.token())
        with socket.create_connection((api.line.host, api.line.port)) as line:
            line.sendall(b"\1\2 nonsense\r\n\r\n")
            self.assertIn(b" 400 ", line.recv(99))
        self.assertTrue(any(api("GET", "jobs") and api.status == 429 for _ in range(5000)))
        (self.folder / "token").chmod(0o644)
        self.call("starling", "serve", "--page=127.0.0.1:0", "--token-file=token", status=2)

    def test_https_is_served_to_those_who_believe_its_authority_and_name(self):
        flags = hosts.Authority(self.folder, "ours").vouch("page")
        api = self.serve("--page-certificate", flags[1], "--page-key", flags[3], at="localhost:0")
        self.worker("--ca=ours.pem")
        self.assertEqual(self.job("submit", "--ca=ours.pem", "--wait", "--dataset=-", "--wasm",
                                  ROOT / "examples/jobs/primes.wat", given="7 " * 99999), "99999")
        self.job("invite", "--ca=ours.pem")
        self.assertIn(f"starling worker --server {api.url} --ca ours.pem --ticket", self.said)
        self.job("status", "x", status=1)
        self.assertIn("certificate verify failed", self.said)
        api.url = api.url.replace("localhost", "127.0.0.1")
        self.job("status", "x", "--ca=ours.pem", status=1)
        self.assertIn("certificate verify failed", self.said)

    def test_prometheus_has_data_for_each_panel_and_alert(self):
        *places, metrics, prometheus = [f"127.0.0.1:{port}" for port in hosts.free_ports(4)]
        fleet = hosts.Fleet(self.starling, self.folder, places, nodes_each=6)
        self.addCleanup(fleet.close)
        fleet.write(SWARM.replace("until: 100000", "until: 5") + "checkpoint: {every: 3}\nhosts:\n")
        fleet.flags["a"] = ["--metrics", metrics, "--set=checkpoint.path=state"]
        fleet.start()
        api, rules = self.serve(), ROOT / "deploy/monitoring/alerts.yml"
        api.submit(dataset=[1])
        self.call("promtool", "check", "rules", rules)
        self.call("promtool", "check", "metrics", given=api("GET", "/metrics").decode())
        (self.folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(rules)], "scrape_configs": [{
                "job_name": "starling",
                "static_configs": [{"targets": [metrics, api.url.removeprefix("http://")]}]}]}))
        self.start("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
                   f"--web.listen-address={prometheus}")
        board = json.loads((ROOT / "deploy/monitoring/grafana.json").read_text())
        # The later panels and rules are for features that this swarm lacks.
        reference = (ROOT / "docs/reference/metrics.md").read_text()
        general, features = rules.read_text().split("starling-features")
        for name in re.findall(r"starling_\w+", features + str(board["panels"][16:])):
            self.assertIn(f"`{name}", reference)
        for asked in [*(one["expr"] for panel in board["panels"][:16] for one in panel["targets"]),
                      *re.findall(r"starling_\w+", general),
                      'ALERTS{alertname="StarlingJobsWithoutWorkers"}',
                      'ALERTS{alertname="StarlingMemberKeptOut",node="11"}']:
            with self.subTest(asked):
                until(lambda: prometheus_test.query(prometheus, asked), 60)


if __name__ == "__main__":
    standing.main()
