#!/usr/bin/env python3
"""A restart loses no work, and what is too large is rejected by name.

Usage: restart_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import re
import signal
import struct

import yaml

import hosts
from serve import standing
from serve.standing import until

SMALL = """\
swarm: {nodes: 4}
topology: {kind: star}
rounds: {max: 30, quorum: 1, deadline: 30s}
model: {kind: softmax}
data: {samples: 200, side: 8}
checkpoint: {every: 10, path: cp}
"""
ENDLESS = ("--set", "rounds.max=1000000", "--set", "faults.work=10ms")


class Restarts(standing.Standing):
    def setUp(self):
        super().setUp()
        (self.folder / "small.yaml").write_text(SMALL)

    def fleet_of_two(self, swarm, nodes_each=2):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)], nodes_each)
        self.addCleanup(fleet.close)
        fleet.write(swarm)
        return fleet

    def kill_server(self):
        self.server.kill()
        self.server.wait()

    def test_the_same_command_again_keeps_the_newer_checkpoint(self):
        self.call("starling", "run", "small.yaml", "--quiet")
        newer = (self.folder / "cp").read_bytes()
        self.call("starling", "run", "small.yaml", "--quiet", "--set", "rounds.max=10")
        self.assertRegex(self.said, "warning: .*cp holds a checkpoint of round 30")
        self.assertEqual((self.folder / "cp.round-30").read_bytes(), newer)
        self.call("starling", "run", "small.yaml", "--quiet", "--resume", "cp")
        self.assertEqual(self.said, "")

    def test_a_server_resumes_the_training_that_was_requested_with_its_rule(self):
        api = self.serve("small.yaml")
        until(lambda: api("GET", "training")["state"] == "rounds_done")
        api("POST", "training", {"set": {"rounds.max": 1000000, "faults.work": "10ms"}})
        api("PATCH", "training", {"rule": "median"})
        self.assertEqual(api.status, 200)
        until(lambda: api("GET", "training")["round"] > 21)
        self.kill_server()
        api = self.serve("small.yaml")
        resumed = int(self.says(self.server, r"resumes its training after round (\d+)")[1])
        self.assertGreaterEqual(resumed, 20)
        self.assertEqual(until(lambda: api("GET", "rounds")["rounds"])[0]["round"], resumed + 1)
        self.assertEqual(api("GET", "training")["rounds_max"], 1000000)
        record = json.loads((self.folder / "runs/serve/training/training.json").read_text())
        self.assertEqual(record["rule"], {"rule": "median"})

    def test_a_server_serves_the_finished_model_after_a_restart(self):
        api = self.serve("small.yaml", "--state", "state")
        until(lambda: api("GET", "training")["state"] == "rounds_done")
        asked = {"inputs": [[0.5] * 64]}
        before = api("POST", "predict", asked)
        self.assertEqual(api.status, 200)
        self.kill_server()
        self.assertTrue((self.folder / "state/training/model.safetensors").exists())
        api = self.serve("small.yaml", "--state", "state")
        self.assertIn("serves the finished training", self.server.log())
        self.assertEqual(api("GET", "training")["round"], 30)
        self.assertEqual(api("POST", "predict", asked), before)

    def test_a_root_that_resumes_from_an_older_round_takes_its_leaves_back(self):
        fleet = self.fleet_of_two(SMALL + "faults: {work: 30ms}\nhosts:\n")
        fleet.flags = {name: ["--set", f"checkpoint.path={name}.cp"] for name in "ab"}
        fleet.start()
        self.assertTrue(fleet.wait_for_round("a", 13))
        fleet.kill("a")
        fleet.start("a", more=("--resume", "a.cp"))
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a"))
        self.assertEqual(fleet.result("b")["stopped_by"], "rounds_done")
        self.assertEqual(fleet.result("a")["model_hash"], fleet.result("b")["model_hash"])

    def test_three_hosts_at_quorum_below_1_are_killed_and_resume(self):
        for topology in "mesh", "star":
            with self.subTest(topology):
                (self.folder / topology).mkdir()
                fleet = hosts.Fleet(self.starling, self.folder / topology,
                                    [f"127.0.0.1:{port}" for port in hosts.free_ports(3)])
                self.addCleanup(fleet.close)
                fleet.write(SMALL.replace("nodes: 4", "nodes: 6").replace("star", topology)
                            .replace("quorum: 1", "quorum: 0.6")
                            + "faults: {work: 20ms, slow: 1, slow_factor: 3}\nhosts:\n")
                fleet.flags = {name: ["--set", f"checkpoint.path={name}.cp"] for name in "abc"}
                fleet.start(more=("--set", "rounds.max=1000000"))
                saved = [fleet.folder / f"{name}.cp" for name in "abc"]
                until(lambda saved=saved: all(path.exists() for path in saved))
                for name in "abc":
                    fleet.kill(name)
                rounds = [json.loads(path.read_bytes().split(b"\n")[2])["round"] for path in saved]
                last = max(rounds) + 10
                for name in "abc":
                    fleet.start(name, more=("--resume", f"{name}.cp", f"--set=rounds.max={last}"))
                self.assertEqual(fleet.wait(), dict.fromkeys("abc", 0), fleet.log("a"))
                for name, before in zip("abc", rounds):
                    reported = [one["round"] for one in fleet.result(name)["per_round"]]
                    self.assertEqual(reported, list(range(before + 1, last + 1)))

    def test_a_program_that_saves_its_state_resumes_to_the_bit(self):
        example = pathlib.Path(__file__).resolve().parents[2] / "examples/process/swarm.yaml"

        def model_after(rounds, *more):
            self.call("starling", "run", str(example), "--quiet", "--virtual-time", "--json=r.json",
                      "--set=swarm.nodes=5", "--set=adversaries.count=1",
                      "--set=aggregation.byzantine=1", f"--set=rounds.max={rounds}", *more)
            self.assertEqual(self.said, "")
            return json.loads((self.folder / "r.json").read_text())["model_hash"]

        model_after(4, "--set=checkpoint.every=4", f"--set=checkpoint.path={self.folder}/cp")
        self.assertEqual(model_after(6, "--resume=cp"), model_after(6))

    def test_a_model_above_the_queue_limit_crosses_hosts(self):
        fleet = self.fleet_of_two(
            "swarm: {nodes: 2}\ntopology: {kind: mesh}\nrounds: {max: 2, deadline: 60s}\n"
            "model: {layers: [64, 800, 800, 10]}\nstrategy: {batch: 1, local_steps: 1}\n"
            "data: {samples: 20, side: 8}\nhosts:\n  queue_max: 1048576\n", 1)
        fleet.start()
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a"))
        self.assertEqual([one["accepted"] for one in fleet.result("a")["per_round"]], [2, 2])

    def services(self, fleet_keys):
        self.fleet_of_two(SMALL.replace(", path: cp", "") + "hosts:\n")
        (self.folder / "fleet.yaml").write_text(json.dumps({
            "swarm": "swarm.yaml", **fleet_keys,
            "hosts": [{"name": n, "at": "here", "directory": n, "key": f"{n}.key"} for n in "ab"]}))
        self.call("starling", "up", "fleet.yaml", "--services", "out")

    @staticmethod
    def service(name, *more):
        script = f'mkdir -p {name}; cd {name}; exec sh ../out/{name}/start "$@"'
        return "sh", "-c", script, "-", *more

    def test_a_finished_service_is_not_run_again_and_a_run_without_a_round_keeps_the_report(self):
        self.services({})
        for host in [self.start(*self.service(name)) for name in "ab"]:
            self.assertEqual(host.wait(120), 0, host.log())
        report = self.folder / "a/report"
        before = {path.name: path.read_bytes() for path in report.iterdir()}
        self.call(*self.service("a"))
        self.assertIn("the run is over: rounds_done after round 30", self.said)
        self.call(*self.service("a", "--set", "rounds.max=40", "--set", "hosts.start_within=1ms",
                                "--set", "hosts.return_within=1ms"), status=1)
        self.assertIn("the earlier report in report is kept", self.said)
        self.assertEqual({path.name: path.read_bytes() for path in report.iterdir()}, before)

    def test_units_bound_their_restarts_and_pods_keep_their_checkpoint(self):
        self.services({"restarts_max": 2})
        self.assertIn("StartLimitBurst=3\nStartLimitIntervalSec=infinity\n",
                      (self.folder / "out/starling-a.service").read_text())
        _, claim, job = yaml.safe_load_all((self.folder / "out/a.yaml").read_text())
        pod = job["spec"]["template"]["spec"]
        self.assertEqual(pod["dnsPolicy"], "ClusterFirstWithHostNet")
        self.assertEqual(pod["volumes"][1]["persistentVolumeClaim"]["claimName"],
                         claim["metadata"]["name"])

    def test_a_requested_stop_exits_with_0_only_where_that_is_asked_for(self):
        for flags, status in ((), 1), (("--exit-zero-on-stop",), 0):
            process = self.start("starling", "run", "small.yaml", "--restart", *ENDLESS, *flags)
            self.says(process, "round 1/")
            process.send_signal(signal.SIGTERM)
            self.assertEqual(process.wait(60), status, process.log())

    def sparse(self, name, size, head=b""):
        with open(self.folder / name, "wb") as file:
            file.write(head)
            file.truncate(len(head) + size)

    def test_what_does_not_fit_in_memory_is_named_with_its_size(self):
        limited = ("sh", "-c", 'ulimit -v 1500000; exec starling "$@"', "-")
        if "AddressSanitizer" in (self.call("starling", "version", ASAN_OPTIONS="help=1") +
                                  self.said):
            self.skipTest("AddressSanitizer needs more addresses than the limit allows")
        self.sparse("5.csv", 5 << 30)
        self.sparse("2.bin", 2 << 30)
        header = b"{'descr': '<f4', 'fortran_order': False, 'shape': (500000, 1000), }\n"
        self.sparse("x.npy", 2 * 10**9,
                    b"\x93NUMPY\1\0" + struct.pack("<H", len(header)) + header)
        (self.folder / "empty.yaml").write_text("swarm: {nodes: 2}\n")
        for name in "cats", "dogs":
            (self.folder / "pictures" / name).mkdir(parents=True)
            for i in range(200):
                (self.folder / "pictures" / name / f"{i}.png").touch()
        for sets, says in (
                ("data.kind=csv data.path=5.csv", "5.csv.*at most 4294967296 bytes"),
                ("data.kind=csv data.path=2.bin", "2.bin.*2.0 GiB of memory.*ulimit -v"),
                ("data.kind=npy data.inputs=x.npy data.labels=x.npy", "x.npy.*1.9 GiB of memory"),
                ("data.kind=pictures data.path=pictures data.side=1024",
                 "400 pictures at data.side 1024.*1.6 GiB of memory"),
                ("data.samples=2000000", "data.samples.*5.8 GiB of memory"),
                ("data.samples=2000001", "data.samples.*2000000"),
                ("data.side=4 data.samples=100 model.layers=[16,1000000,1000000,10]",
                 "model.layers.*7.3 TiB of memory")):
            self.call(*limited, "run", "empty.yaml", *(f"--set={one}" for one in sets.split()),
                      status=2)
            self.assertRegex(self.said, re.compile(says, re.S))
        self.call(*limited, "run", "small.yaml", "--resume", "2.bin", status=2)
        self.assertIn("2.bin: reading it needs 2.0 GiB of memory", self.said)
        self.call(*limited, "job", "run", "--task", "x", "--input", "2.bin", status=2)
        self.assertIn("32 MiB", self.said)
        # OpenBLAS would wait for ever for the second thread's buffer, or for the first, and CAF
        # for a thread without a stack. Where that happens depends on the size of the program.
        for kibibytes in *range(200000, 300000, 5000), 450000:
            tight = self.start("sh", "-c", f'ulimit -v {kibibytes}; exec starling "$@"', "-", "run",
                               "small.yaml", "--threads=2", "--set=model.kind=mlp",
                               "--set=model.layers=[64,256,10]", "--set=rounds.max=2")
            if tight.wait(60) != 0:
                self.assertRegex(tight.log(), "memory.*ulimit -v")


if __name__ == "__main__":
    standing.main()
