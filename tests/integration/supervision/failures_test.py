#!/usr/bin/env python3
"""An actor of each kind throws once in the real program. Usage: failures_test.py STARLING"""
import contextlib
import fcntl
import json
import pathlib
import re
import shutil
import signal
import sys
import tempfile
import urllib.request

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / name)
             for name in ("federation", "serve")]
import consortium  # noqa: E402
import standing  # noqa: E402
from standing import ROOT, hosts, until  # noqa: E402

SWARM = """data: {kind: digits, samples: 400}
model: {kind: softmax}
rounds: {max: 12, deadline: 2s}
"""
ON_HOSTS = SWARM + "topology: {kind: mesh}\nswarm: {nodes: 4}\nhosts:\n  start_within: 20s\n"
FAULT = "a planted fault"
TABLES = ROOT / "examples/hospitals/data"
# Only the library spawns these: see trainer_actor_test.cpp and network_driver_test.cpp.
IN_LIBRARY = ("swarm", "trainer_link", "endpoint", "handler")
RESTARTED_IN_RUN = ("node", "aggregator")
FAIL_RUN = ("link", "monitor", "supervisor")
FAIL_HOST = ("courier", "reception", "connector", "muster", "membership")
END_SERVER = ("peer", "dispatcher", "verifier", "worker", "memory_link")
END_FEDERATION = (("hub", "hub"), ("hub", "peer_events"), ("north", "site"),
                  ("north", "site_worker"))
OWN_TESTS = ("conspiracy", "program_part", "channel", "notice", "sandbox", "agent", "peer_probe",
             "coordinator", "particle", "radio_link", "device")  # the last: see device_test.py


def planted(fault):
    return ["env", f"STARLING_FAIL_ACTOR={fault}"]


class Programs(standing.Standing):
    def run_with(self, fault, *settings, status=0):
        (self.folder / "swarm.yaml").write_text(SWARM)
        return self.call(*planted(fault), "starling", "run", "swarm.yaml", "--quiet", "--json=-",
                         "--restart", *(f"--set={one}" for one in settings), status=status)

    def fleet(self, fault, scheme="", swarm=ON_HOSTS, faulty=1):
        ports = hosts.free_ports(4)
        fleet = hosts.Fleet(
            self.starling, self.enterContext(tempfile.TemporaryDirectory()),
            [f"{scheme}127.0.0.1:{port}" for port in ports[:2]],
            inside=lambda host: planted(fault) if host == faulty else [],
            memberships=[f"127.0.0.1:{port}" for port in ports[2:]])
        self.addCleanup(fleet.close)
        fleet.write(swarm)
        for name, table in zip(fleet.names, consortium.THREE):
            shutil.copy(TABLES / f"{table}.csv", fleet.folder / f"{name}.csv")
        fleet.start()
        return fleet

    def ends_with_cause(self, process, log, kind):
        self.assertEqual(process.wait(100), 1, log())
        cause = rf"starling: .* has failed: {FAULT} \(in its {kind} actor\)"
        self.assertEqual(len(re.findall(cause, log())), 1, log())

    def test_every_kind_has_a_case(self):
        self.run_with("nodes", status=2)
        self.assertCountEqual(
            re.search("these kinds: (.*)", self.said)[1].split(", "),
            [*IN_LIBRARY, *RESTARTED_IN_RUN, *FAIL_RUN, *FAIL_HOST, *END_SERVER, *OWN_TESTS,
             *(kind for _, kind in END_FEDERATION)])
        for fault in ("node:", "node:0", "node:1x", ":1"):
            self.run_with(fault, status=2)
            self.assertIn(f"STARLING_FAIL_ACTOR must be KIND or KIND:N, not '{fault}'", self.said)

    def test_a_fault_that_never_happens_is_named(self):
        self.run_with("hub")
        self.assertIn("STARLING_FAIL_ACTOR had no effect: the hub actors", self.said)

    def test_a_member_is_restarted_with_a_warning(self):
        for kind in RESTARTED_IN_RUN:
            with self.subTest(kind):
                result = json.loads(self.run_with(f"{kind}:{20 if kind == 'node' else 1}",
                                                  "topology.kind=star"))
                self.assertEqual((result["rounds"], result["restarts"]), (12, 1))
                self.assertRegex(result["warnings"][0], f"{kind} .* was restarted: {FAULT}")

    def test_a_search_keeps_its_result_when_a_member_is_restarted(self):
        (self.folder / "swarm.yaml").write_text(
            "objective: {kind: function, evaluations: 200}\nstrategy: {kind: cma_es}\n"
            "faults: {work: 1ms}\n")
        words = "starling", "run", "swarm.yaml", "--json=-"
        calm = json.loads(self.call(*words))
        for kind in ("coordinator", "particle"):
            with self.subTest(kind):
                result = json.loads(self.call(*planted(f"{kind}:90"), *words))
                self.assertEqual((result["search"]["point"], result["restarts"]),
                                 (calm["search"]["point"], 1))
                self.assertRegex(result["warnings"][0], f"was restarted: {FAULT}")

    def test_the_other_actors_of_a_run_fail_it(self):
        for kind in FAIL_RUN:
            with self.subTest(kind):
                self.run_with(f"{kind}:2", status=1)
                self.assertIn(FAULT, self.said)

    def test_a_radio_link_fails_its_run(self):
        self.run_with("radio_link:3", "data.side=8", "radio.agents=[{name: lamp, port: native}]",
                      status=1)
        self.assertIn(FAULT, self.said)

    def test_the_last_scrape_shows_a_run_that_an_actor_has_failed(self):
        (self.folder / "swarm.yaml").write_text(SWARM + "swarm: {nodes: 2}\n")
        run = self.start(*planted("link:300"), "starling", "run", "swarm.yaml",
                         "--set=rounds.max=1000", "--set=topology.kind=mesh",
                         "--set=faults.work=50ms", "--set=links.emulate.latency=1ms",
                         "--metrics=127.0.0.1:0")
        url = "http://127.0.0.1:%s/metrics" % self.says(run, r"metrics on port (\d+)\n")[1]

        def scrape():
            as_prometheus = {"X-Prometheus-Scrape-Timeout-Seconds": "10"}
            with urllib.request.urlopen(urllib.request.Request(url, None, as_prometheus)) as page:
                text = page.read().decode()
            return "\nstarling_run_status 2\n" in text and text
        self.assertIn('starling_actor_failures_total{kind="link"} 1\n',
                      consortium.until(scrape, pause=3))
        self.assertEqual(run.wait(100), 1)

    def test_a_server_logs_why_its_training_has_failed(self):
        (self.folder / "swarm.yaml").write_text(SWARM)
        api = self.serve("swarm.yaml", wrapper=planted("link:2"))
        self.says(self.server, f"the training has failed: {FAULT}")
        self.assertEqual(api("GET", "/healthz"), b"ok\n")

    def test_nodes_that_outrun_the_disk_stop_with_a_checkpoint_of_their_last_round(self):
        (self.folder / "swarm.yaml").write_text(
            SWARM + "swarm: {nodes: 3}\ncheckpoint: {every: 1, path: checkpoint}\n")
        run = self.start("starling", "run", "swarm.yaml", "--set=rounds.max=1000000",
                         "--json=first.json", "--progress=0")
        self.says(run, r"round 2000/")
        run.terminate()
        self.assertEqual(run.wait(100), 1)
        rounds = json.loads((self.folder / "first.json").read_text())["rounds"]
        resumed = json.loads(self.call("starling", "run", "swarm.yaml", "--resume=checkpoint",
                                       f"--set=rounds.max={rounds + 1}", "--json=-"))
        self.assertEqual([one["round"] for one in resumed["per_round"]], [rounds + 1])

    def test_colluding_nodes_fail_with_their_actor(self):
        result = json.loads(self.run_with("conspiracy:3", "adversaries.count=1",
                                          "adversaries.attack=a_little_is_enough",
                                          status=1))
        self.assertEqual(result["stopped_by"], "node_failed")
        self.assertIn(FAULT, result["detail"])

    def test_a_program_ends_with_the_cause_of_its_part(self):
        self.call("starling", "program", "build", "summary", "--columns=age", "-o", "study.onnx")
        (self.folder / "study.yaml").write_text(json.dumps({
            "program": "study.onnx", "data": {"kind": "csv", "path": str(TABLES / "{host}.csv")},
            "hosts": {"list": [{"name": name, "address": f"127.0.0.1:{7600 + i}", "nodes": 1}
                               for i, name in enumerate(consortium.THREE)]}}))
        result = json.loads(self.call(*planted("program_part:4"), "starling", "run", "study.yaml",
                                      "--json=-", status=1))
        self.assertIn(f"restarted: {FAULT}", result["detail"])
        self.assertIn(FAULT, self.said)

    def test_a_host_fails_with_an_actor_of_its_connections(self):
        for kind in FAIL_HOST:
            with self.subTest(kind):
                name = "a" if kind == "reception" else "b"  # the later one connects
                fleet = self.fleet(kind, faulty="ab".index(name))
                self.ends_with_cause(fleet.running[name], lambda: fleet.log(name), kind)
                fleet.close()

    def test_a_host_fails_while_the_tables_are_described(self):
        fleet = self.fleet("notice", swarm=ON_HOSTS.replace(
            "digits, samples: 400", "csv, path: '{host}.csv'"))
        self.ends_with_cause(fleet.running["b"], lambda: fleet.log("b"), "notice")

    def test_a_channel_is_opened_again(self):
        for message in (1, 12):
            with self.subTest(message):
                fleet = self.fleet(f"channel:{message}", "ws://")
                self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("b"))
                self.assertEqual(fleet.result("b")["rounds"], 12)

    def test_a_job_server_exits_and_the_next_takes_the_jobs(self):
        for kind in END_SERVER:
            with self.subTest(kind):
                server = self.start(*planted(kind), "starling", "serve", "--page", "127.0.0.1:0",
                                    "--workers=1")
                self.ends_with_cause(server, server.log, kind)
        api = self.serve("--workers=1")
        self.assertEqual(api.result(api.submit(dataset=[100]))["status"], "completed")

    def test_a_job_server_exits_with_the_probe_of_its_peer(self):
        api = self.serve(wrapper=planted("peer_probe"))
        self.worker()
        for _ in range(2000):
            if self.server.poll() is not None:
                break
            try:
                api.result(api.submit(dataset=[10] * 50))
            except (OSError, AssertionError):
                break
        self.ends_with_cause(self.server, self.server.log, "peer_probe")

    def test_a_sandbox_is_restarted_and_counted(self):
        api = self.serve("--workers=1", wrapper=planted("sandbox"))
        self.assertEqual(api.result(api.submit(dataset=[100]))["status"], "completed")
        for name in ("failures", "restarted"):
            self.assertEqual(api.metric(f'actor_{name}_total{{kind="sandbox"}}'), 1)
        self.assertEqual(api("GET", "/healthz"), b"ok\n")

    def test_a_worker_and_an_agent_exit(self):
        api = self.serve()
        worker = self.start(*planted("worker"), "starling", "worker", "--server", api.url)
        self.ends_with_cause(worker, worker.log, "worker")
        agent = self.start(*planted("agent"), "starling", "agent", "--gun=127.0.0.1:0",
                           "--gun-prefix=shared")
        self.ends_with_cause(agent, agent.log, "agent")


class Federation(consortium.Consortium):
    def test_a_hub_and_a_site_exit_and_recover(self):
        self.found(["north", "south"])
        for name, kind in END_FEDERATION:
            with self.subTest(kind):
                self.kill(name)
                self.prefixes[name] = planted(kind)
                self.start(name, self.starling, "federation" if name == "hub" else "site", "serve",
                           name)
                run = self.submit() if kind == "site_worker" else None
                self.assertEqual(self.processes[name].wait(100), 1)
                self.logged(name, rf"has failed: {FAULT} \(in its {kind} actor\)")
                del self.prefixes[name]
                self.serve(name)
                until(lambda: all(site["connected"] for site in self.http("sites")["sites"]))
        self.ends(run)

    def test_a_decision_is_confirmed_or_only_stored(self):
        self.found(["north", "south"], approve="manual")
        runs = [self.submit(f"--set=swarm.seed={seed}") for seed in (1, 2, 3)]
        until(lambda: all(run[:12] in self.call("site", "pending", "north") for run in runs))
        self.assertEqual(self.call("site", "deny", "north", runs[0]), f"{runs[0][:12]} is denied\n")
        self.run_program("kill", "-STOP", self.processes["north"].pid)
        self.assertIn("only stored: the site has not confirmed it",
                      self.call("site", "deny", "north", runs[1], status=1))
        self.kill("north")
        self.assertIn("only stored: the site is not running",
                      self.call("site", "deny", "north", runs[2]))
        self.assertEqual(self.call("federation", "remove", "hub", "south"), "south is removed\n")
        self.kill("hub")
        self.assertIn("only stored: the hub is not running",
                      self.call("federation", "remove", "hub", "north"))

    def test_a_site_whose_actor_hangs_is_not_healthy(self):
        self.found(["north"])
        self.kill("north")
        port, = hosts.free_ports(1)
        self.urls["north"] = self.serve("north", "--metrics", f"127.0.0.1:{port}")
        self.assertEqual(self.http("/healthz", at="north"), "ok\n")
        signal.signal(signal.SIGIO, signal.SIG_IGN)
        policy = self.enterContext(open(self.folder / "north/site.yaml"))

        def has_lease():  # the site then waits to open the file, as on a lost mount
            with contextlib.suppress(BlockingIOError):
                return fcntl.fcntl(policy, fcntl.F_SETLEASE, fcntl.F_WRLCK) == 0
        until(has_lease)
        until(lambda: "site actor of the site does not answer" in self.http("/healthz", at="north"),
              20)
        self.assertEqual(self.status, 503)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for path in ("healthz", "readyz"):
            with self.assertRaisesRegex(OSError, "503"):
                opener.open(f"http://127.0.0.1:{port}/{path}")
        policy.close()
        until(lambda: self.http("/healthz", at="north") == "ok\n")


if __name__ == "__main__":
    consortium.Consortium.starling = pathlib.Path(sys.argv[1]).resolve()
    standing.main()
