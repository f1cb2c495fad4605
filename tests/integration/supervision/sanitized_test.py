#!/usr/bin/env python3
"""Ordinary work of every kind of process, each to its orderly end, for a sanitizer to watch.

Usage: sanitized_test.py STARLING
"""
import json
import pathlib
import signal
import sys

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / name)
             for name in ("federation", "serve")]
import consortium  # noqa: E402
import standing  # noqa: E402
from standing import hosts  # noqa: E402

SWARM = """data: {kind: digits, samples: 400}
model: {kind: softmax}
swarm: {nodes: 6}
topology: {kind: mesh}
rounds: {max: 8, deadline: 1min}
"""


class Programs(standing.Standing):
    def test_swarms_that_stop_while_nodes_work(self):
        (self.folder / "swarm.yaml").write_text(SWARM)
        for settings in (["aggregation.rule=median", "aggregation.detect=distance"],
                         ["strategy.ditto=0.1"], ["topology.kind=star", "aggregation.threads=2"],
                         ["topology.kind=ring", "links.emulate.latency=1ms"],
                         ["rounds.mode=asynchronous"], ["coordination.mode=vote"]):
            with self.subTest(settings):
                result = json.loads(self.call(
                    "starling", "run", "swarm.yaml", "--quiet", "--json=-", "--threads=3",
                    "--metrics=127.0.0.1:0", "--set=rounds.max=100000",
                    "--set=rounds.until_loss_below=1.5", *(f"--set={one}" for one in settings)))
                self.assertEqual(result["stopped_by"], "loss_reached")

    def test_nodes_that_their_links_run(self):
        self.call("starling", "bench", "actors", "--nodes=16384", "--threads=2", "--rounds=2")

    def test_two_hosts(self):
        for scheme in ("", "ws://"):
            with self.subTest(scheme):
                ports = hosts.free_ports(4)
                (folder := self.folder / f"hosts{len(scheme)}").mkdir()
                fleet = hosts.Fleet(self.starling, folder,
                                    [f"{scheme}127.0.0.1:{port}" for port in ports[:2]], 3,
                                    memberships=[f"127.0.0.1:{port}" for port in ports[2:]])
                self.addCleanup(fleet.close)
                authority = hosts.Authority(folder, "ca")
                for name in fleet.names if not scheme else ():
                    fleet.flags[name] = authority.vouch(name, "IP:127.0.0.1")
                fleet.write(SWARM + "checkpoint: {every: 2}\nhosts:\n")
                fleet.start()
                self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a") + fleet.log("b"))
                self.assertEqual(fleet.result("a")["model_hash"], fleet.result("b")["model_hash"])

    def test_jobs(self):
        api = self.serve("--workers=1")
        worker = self.worker()
        for job in [api.submit(dataset=list(range(size))) for size in (1, 50, 7)]:
            self.assertEqual(api.result(job)["status"], "completed")
            self.assertEqual(api("GET", "/healthz"), b"ok\n")
        self.assertGreater(api.metric('actor_messages_total{kind="dispatcher"}'), 0)
        for process in (worker, self.server):
            process.terminate()
            self.assertEqual(process.wait(100), 0, process.log())


class Federation(consortium.Consortium):
    def test_a_training_a_denied_one_and_a_statistic(self):
        self.found(["north", "south"], isolation="off")
        self.ends(self.submit("--set=rounds.max=3"))
        endless = self.submit("--set=rounds.max=1000000")
        self.reaches(endless, 1)
        self.call("site", "deny", "north", endless)
        standing.until(lambda: self.state(endless)["state"] != "running")
        self.call("program", "run", *consortium.FORMULA, "--data=patients", "--as=lab")
        for process in self.processes.values():
            process.send_signal(signal.SIGTERM)
            self.assertEqual(process.wait(100), 0)


if __name__ == "__main__":
    consortium.Consortium.starling = pathlib.Path(sys.argv[1]).resolve()
    standing.main()
