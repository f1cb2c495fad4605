#!/usr/bin/env python3
"""A federation behind firewalls and proxies, and its pages, metrics and units.

Usage: deployment_test.py STARLING. It runs in a network namespace of its own.
"""
import json
import os
import re
import shutil
import subprocess
import sys

import yaml

import consortium
from consortium import FORMULA, ROOT, THREE, free_ports, until
from prometheus_test import query

HUB = "10.9.9.9"
NO_INBOUND = """table inet site { chain input { type filter hook input priority 0; policy drop;
  iif lo accept; tcp flags & (syn | ack) != syn accept; }; }"""


class Deployment(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.environment["NODE_PATH"] = str(self.starling.parents[1] / "npm-serve/node_modules")

    def isolate(self, name, number):
        self.start(f"{name}-net", "unshare", "--net", "sh", "-c", "echo up; exec sleep infinity")
        self.logged(f"{name}-net", "up")
        holder = self.processes[f"{name}-net"].pid
        self.prefixes[name] = ("nsenter", f"--net=/proc/{holder}/ns/net")
        self.run_program("ip", "-batch", "-", given=f"""
            link add {name} type veth peer name uplink netns {holder}
            address add 10.9.{number}.1/24 dev {name}
            link set {name} up""")
        self.run_program(*self.prefixes[name], "ip", "-batch", "-", given=f"""
            link set lo up
            address add 10.9.{number}.2/24 dev uplink
            link set uplink up
            route add {HUB} via 10.9.{number}.1""")
        self.run_program(*self.prefixes[name], "nft", NO_INBOUND)

    def test_four_sites_without_inbound_connections_survive_kills(self):
        sites = (*THREE, "yard")
        for number, name in enumerate(sites):
            self.isolate(name, number)
        self.found(sites, host=HUB, approve="manual")
        self.call("program", "build", *FORMULA, "-o", "study.onnx")
        runs = [self.submit(file="private.yaml"),
                self.submit(*(f"--set={setting}" for setting in (
                    "topology.kind=mesh", "aggregation.rule=median", "rounds.max=300",
                    "adversaries.count=1", "adversaries.attack=sign_flip",
                    "adversaries.scale=10"))),
                self.submit("--data=patients", file="study.onnx"),
                self.submit("--data=patients", file="app")]
        found = []
        for run in runs:
            self.approve(run, *sites)
            if run == runs[1]:
                self.reaches(run, 2)
            else:
                self.ends(run)
            for name in "hub", "south":
                self.kill(name)
                self.serve(name)
            found.append(self.verified(run))
            self.assertEqual(found[-1]["result_signers"], list(sites))
        self.assertLessEqual(found[0]["figures"]["epsilon"], 3)
        self.assertGreater(found[1]["figures"]["accuracy"], 0.7)

    def behind_nginx(self, location):
        inner, = free_ports(1)
        self.run_program("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj",
                         "/CN=front", "-addext", f"subjectAltName=IP:{HUB}", "-keyout", "front.key",
                         "-out", "front.pem")
        temporary = "".join(f"{kind}_temp_path tmp;"
                            for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (self.folder / "nginx.conf").write_text(f"""
            daemon off; master_process off; pid nginx.pid; user root; error_log stderr notice;
            events {{}} http {{ access_log off; {temporary} server {{
              listen {HUB}:{self.port} ssl;
              ssl_certificate front.pem; ssl_certificate_key front.key;
              {location.replace("7443", str(inner))} }} }}""")
        self.start("nginx", "nginx", "-p", self.folder, "-e", "stderr", "-c", "nginx.conf")
        until((self.folder / "nginx.pid").exists)
        self.found(THREE, "--ca=front.pem", host=HUB, listen=[f"--listen=127.0.0.1:{inner}"])
        self.verified(self.submit("--set=topology.kind=mesh", "--set=rounds.max=5"))

    def test_a_mesh_trains_through_a_connect_proxy_and_nginx(self):
        proxy, = free_ports(1)
        (self.folder / "proxy.conf").write_text(f"Port {proxy}\nListen 127.0.0.1\n")
        self.start("proxy", "tinyproxy", "-d", "-c", "proxy.conf")
        self.logged("proxy", "Accepting")
        self.environment["https_proxy"] = f"http://127.0.0.1:{proxy}"
        guide = (ROOT / "docs/guides/federation.md").read_text()
        self.behind_nginx(re.search("```nginx\n(.*?)```", guide, re.S)[1])
        self.logged("proxy", f"CONNECT {HUB}")

    def test_a_proxy_without_websockets_works_too(self):
        self.behind_nginx("location / { proxy_pass https://127.0.0.1:7443; }")

    def in_chromium(self, name, awaited, *action):
        found = json.loads(self.run_program(
            "node", ROOT / "tests/integration/federation/page.mjs", shutil.which("chromium"),
            self.urls[name], (self.folder / name / "token").read_text().strip(),
            self.starling.parents[1] / f"npm-serve/federation-{name}.png", awaited, *action))
        self.assertEqual((found["errors"], found["injected"]), ([], 0))
        return found["text"]

    def test_a_steward_decides_on_the_page_and_names_and_reasons_stay_text(self):
        self.found()
        self.configure("north", approve="manual")
        run = self.submit("--set=swarm.name=<u>first</u>")
        self.assertIn("<u>first</u>", self.in_chromium("north", "not masked", "Approve"))
        self.verified(run)
        run = self.submit()
        self.in_chromium("north", "lab asks for a run", "Deny", "<u>no</u>")
        self.ends(run, "denied")
        self.configure("south", {"epsilon": 8})
        run = self.submit(file="private.yaml")
        text = self.in_chromium("hub", "north: awaits approval")
        for words in "<u>first</u>", "<u>no</u>", "patients", "8.00", "Accuracy":
            self.assertIn(words, text)
        self.http(f"/api/v1/site/runs/{run}/approve", {}, at="north", token="wrong")
        self.assertEqual(self.status, 401)

    def test_each_process_has_metrics_probes_and_units(self):
        self.found()
        run = self.submit("--set=rounds.max=1000000")
        until(lambda: "federation_slowest_site{" in self.http("/metrics"))
        self.assertGreater(self.state(run)["phases"]["training"], 0)
        line = re.search('.*"round 2/.*', next(self.folder.glob("north/runs/*/log")).read_text())
        self.assertRegex(line[0], '"run":"[0-9a-f]{32}","host":"north","round":2')
        self.lab("stop", run)
        self.start("worker", self.starling, "worker", "--server", self.urls["hub"],
                   "--ca=hub/ca.pem", "--token-file=hub/token", "--metrics=127.0.0.1:0")
        self.urls["worker"] = "http://127.0.0.1:" + self.logged("worker", r"on port (\d+)")[1]
        until(lambda: "worker_connected 1" in self.http("/metrics", at="worker", token="none"))
        for name, command in ("hub", "federation"), ("north", "site"):
            self.assertEqual(self.http("/healthz", at=name) + self.http("/readyz", at=name),
                             "ok\nok\n")
            self.assertIn("starling_build_info", metrics := self.http("/metrics", at=name))
            self.run_program("promtool", "check", "metrics", given=metrics)
            (self.folder / "one.service").write_text(self.call(command, "unit", name))
            self.run_program("systemd-analyze", "verify", "./one.service")
            manifests = self.call(command, "unit", name, "--kubernetes=starling")
            self.assertEqual("procMount: Unmasked" in manifests,
                             command == "site" and consortium.has_user_namespaces())
            objects = yaml.safe_load_all(manifests)
            self.run_program("node", "-e", """
                for (const one of JSON.parse(require('fs').readFileSync(0))) {
                  const folder = `${process.env.NODE_PATH}/kubernetes-models/${one.apiVersion}`;
                  new (require(`${folder}/index.js`)[one.kind])(one).validate();
                }""", given=json.dumps(list(objects)))
        for at in "hub", "north":
            (self.folder / "api.json").write_text(described := self.http("/openapi.json", at=at))
            self.run_program("node", "-e",
                             "require('@apidevtools/swagger-parser').validate('api.json')")
            paths = json.loads(described)["paths"]
            self.assertIn("/api/v1/federation/runs" if at == "hub" else "/api/v1/site", paths)
            for path in filter(re.compile("/api/v1/(federation|site)").match, paths):
                for method in {"get", "post"} & set(paths[path]):
                    self.assertNotRegex(self.http(path, {} if method == "post" else None, at),
                                        "nothing is served|not by that method")

    def test_prometheus_sees_how_a_run_has_ended(self):
        target = "127.0.0.1:9464"
        (self.folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "1s"},
            "scrape_configs": [{"job_name": "a", "static_configs": [{"targets": [target]}]}]}))
        self.start("prometheus", "prometheus", "--config.file=prometheus.yml",
                   "--storage.tsdb.path=tsdb", "--web.listen-address=127.0.0.1:9090")
        until(lambda: query("127.0.0.1:9090", "up"))
        self.call("run", ROOT / "examples/quickstart.yaml", "--metrics", target,
                  "--set=rounds.max=10", "--set=faults.work=500ms")
        until(lambda: query("127.0.0.1:9090", "last_over_time(starling_run_status[1h]) == 1"))


if __name__ == "__main__":
    os.environ["PATH"] += ":/usr/sbin"
    if "IN_NAMESPACE" not in os.environ:
        isolated = ["unshare", "--map-root-user", "--net"]
        if subprocess.run([*isolated, "true"]).returncode != 0:
            sys.exit(77)
        os.execvpe("unshare", [*isolated, *sys.argv], {**os.environ, "IN_NAMESPACE": "1"})
    subprocess.run(f"ip link set lo up && ip address add {HUB} dev lo", shell=True, check=True)
    consortium.main()
