#!/usr/bin/env python3
"""What is written for systemd, Kubernetes and Slurm; copies of a swarm; an upgrade in turns.

Usage: services_test.py STARLING [UNITTEST OPTION]…
OLD_STARLING names the program that is upgraded from, 0.5.0 or later; by default it is the same.
"""
import base64
import json
import os
import re
import signal
import sys

import yaml

import standing
from standing import ROOT, hosts

SWARM = """\
swarm: {name: three, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 100000, quorum: 0.6, deadline: 10s}
model: {kind: softmax}
data: {kind: digits, side: 8, samples: 500}
faults: {work: 50ms}
hosts:
"""
VALIDATE = """for (const one of JSON.parse(require('fs').readFileSync(0))) {
  const models = require(`${process.env.NODE_PATH}/kubernetes-models/${one.apiVersion}/index.js`);
  new models[one.kind](one).validate(); }"""
PEAK_MEMORY = """import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)"""


class Services(standing.Standing):
    def fleet_of(self, count, swarm=SWARM, scheme=""):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"{scheme}127.0.0.1:{port}" for port in hosts.free_ports(count)], 1)
        self.addCleanup(fleet.close)
        fleet.write(swarm)
        return fleet

    def manifests(self, text):
        documents = list(yaml.safe_load_all(text))
        self.call("node", "-e", VALIDATE, given=json.dumps(documents), NODE_PATH=self.npm())
        return documents

    def test_units_manifests_and_container_pass_their_linters_and_their_scripts_run(self):
        self.fleet_of(3, SWARM.replace("100000", "3"))
        (self.folder / "fleet.yaml").write_text(json.dumps({"swarm": "swarm.yaml", "hosts": [
            {"name": n, "at": "here", "directory": n, "key": f"{n}.key"} for n in "abc"]}))
        self.call("starling", "up", "fleet.yaml", "--services", "out")
        self.assertEqual((self.folder / "out/a.yaml").stat().st_mode & 0o777, 0o600)
        self.call("systemd-analyze", "verify", "out/starling-a.service")
        print(self.call("systemd-analyze", "security", "--offline=true", "--threshold=20",
                        "out/starling-a.service").splitlines()[-1])
        self.call("dockerfile-utils", "lint", "out/Containerfile")
        self.manifests((self.folder / "out/a.yaml").read_text())
        for host in [self.start("sh", "-c", f"mkdir {n}; cd {n}; exec sh ../out/{n}/start")
                     for n in "abc"]:
            self.assertEqual(host.wait(120), 0, host.log())
            self.assertIn('"level":"info","message":"rounds_done', host.log())

    def test_scripts_for_other_schedulers_compute_the_same(self):
        (self.folder / "it's $data").write_text(" ".join(map(str, range(1000))))
        script = ("starling", "job", "script", "--wasm", ROOT / "examples/jobs/primes.wat",
                  "--dataset=it's $data", "--shards=3", "--for")
        slurm = self.call(*script, "slurm")
        self.assertEqual(sum(int(self.call("sh", given=slurm, SLURM_ARRAY_TASK_ID=i))
                             for i in "012"), 168)
        files, job = self.manifests(self.call(*script, "kubernetes"))
        for name, content in files["binaryData"].items():
            (self.folder / name).write_bytes(base64.b64decode(content))
        command = job["spec"]["template"]["spec"]["containers"][0]["command"]
        self.assertEqual(sum(int(self.call(*command, JOB_COMPLETION_INDEX=i)) for i in "012"), 168)

    def test_scripts_say_what_a_cluster_with_default_settings_would_reject(self):
        (self.folder / "data").write_text("\n".join(map(str, range(50000))))
        script = ("starling", "job", "script", "--wasm", ROOT / "examples/jobs/primes.wat",
                  "--dataset=data", "--for")
        slurm = self.call(*script, "slurm", "--shards=1001")
        self.assertEqual(self.said, "")
        self.assertIn("--array=0-1000\n", slurm)
        self.assertIn("--output=shard-%A-%a.out\n#SBATCH --error=shard-%A-%a.log\n", slurm)
        self.call(*script, "slurm", "--shards=1002")
        self.assertIn("MaxArraySize is at least 1002", self.said)
        texts = [self.call(*script, "kubernetes", f"--image={image}") for image in ("a:1", "a:2")]
        self.assertTrue(texts[0].startswith("# Apply with: kubectl apply --server-side -f"))
        names = {one["metadata"]["name"] for text in texts for one in yaml.safe_load_all(text)}
        self.assertEqual(len(names), 2)

    def test_a_task_that_grows_to_its_limit_fits_the_memory_that_its_script_requests(self):
        (self.folder / "data").write_text("1")
        (self.folder / "grow.wat").write_bytes(standing.module(
            "(drop (memory.grow (i32.const 12000)))"
            "(memory.fill (i32.const 0) (i32.const 1) (i32.const 786432000))"
            "(drop (memory.grow (i32.const 100))) (i32.gt_u (memory.size) (i32.const 12100))"))
        task = ("--wasm=grow.wat", "--dataset=data", "--memory-mb=800")
        slurm = self.call("starling", "job", "script", "--for=slurm", *task)
        requested = int(re.search(r"--mem=(\d+)M", slurm)[1])
        for engine in (), ("--interpret",):
            result, peak_kib = self.call(sys.executable, "-c", PEAK_MEMORY, "starling", "job",
                                         "run", *task, *engine).split()
            self.assertEqual(result, "1")
            self.assertTrue(750 < int(peak_kib) / 1024 < requested, peak_kib)

    def test_a_grown_swarm_copies_itself_to_approved_machines_alone(self):
        fleet = self.fleet_of(2, SWARM.replace("nodes: 3", "nodes: 4").replace("0.6", "1"),
                              "tcp://")
        with open(self.folder / "swarm.yaml", "a", encoding="utf-8") as file:
            file.writelines(f"    - {{name: {n}, nodes: 1, peer: invited by a}}\n" for n in "cd")
        waiting, listed = [], []
        for name, owner in ("ours", 0), ("theirs", 1), ("impostor", 0):
            peer = self.call("starling", "keygen", "-o", name).strip()
            waiting.append(self.start("starling", "standby", "--listen=127.0.0.1:0", "--key", name,
                                      "--from", fleet.peers[owner]))
            address = self.says(waiting[-1], r"waits at http://(\S+)\n")[1]
            listed.append(f"{'0' * 64 if name == 'impostor' else peer}@{address}")
        for host in "ab":
            (self.folder / f"{host}.list").write_text(
                self.call("starling", "approve", "--key", f"{host}.key", *listed))
        self.call(*fleet.words("a", "--replicate=b.list"), status=2)
        self.assertIn("the list is not signed by", self.said)
        fleet.flags = {"a": ["--replicate=a.list", "--replicate-above=1"],
                       "b": ["--replicate=b.list", "--replicate-above=4"]}
        fleet.start()
        self.says(waiting[0], r"round \d+/.* accepted [1-9]")
        self.says(waiting[1], "rejected a copy from .*not signed by")
        self.assertIn("the standby is not signed by 000", fleet.log("a"))
        self.assertNotIn("copy", fleet.log("b") + waiting[2].log())

    def test_an_upgrade_member_by_member_loses_no_round(self):
        fleet = self.fleet_of(3)
        fleet.starling = os.environ.get("OLD_STARLING", self.starling)
        fleet.start()
        fleet.starling, closed = self.starling, set()
        for name in "abc":
            self.assertTrue(fleet.wait_for_round(name, 3))

        def end(name):
            fleet.signal(name, signal.SIGTERM)
            fleet.wait(name)
            closed.update(r["round"] for r in fleet.result(name)["per_round"] if r["accepted"] >= 2)
        for name in "abc":
            end(name)
            fleet.start(name)
            self.assertTrue(fleet.wait_for_round(name, max(map(fleet.rounds, "abc")) + 80))
        last = fleet.rounds("c")
        for name in "cab":
            end(name)
        self.assertEqual(set(range(1, last)) - closed, set())


if __name__ == "__main__":
    standing.main()
