#!/usr/bin/env python3
"""`starling up --on slurm` on a real Slurm. Usage: engines.py slurm slurm_test.py STARLING"""
import json
import pathlib
import re
import shutil
import urllib.request

import runs
from runs import until

ROOT = pathlib.Path(__file__).resolve().parents[3]
RANKS = """import json, os, pathlib, numpy, starling
seen = {name: value for name, value in os.environ.items() if name.startswith(("SLURM", "OMP_"))}
pathlib.Path("seen.json").write_text(json.dumps(seen))
weights = [numpy.zeros(2, "f")]
for round in starling.attach(weights).rounds():
    weights[0] = weights[0] + 1
    round.submit(examples=1)
"""


class Slurm(runs.Runs, runs.Workplace):
    engine = "slurm"

    def setUp(self):
        super().setUp()
        self.flags = ["--sbatch=--nodes=3"]

    def share(self, file):
        return file

    def is_clean(self, name):
        return not self.tool("squeue", "--noheader", f"--name={name}")

    def restarts(self, report):
        return self.status(report)["hosts"][0]["restarts"]

    def disturb(self, report, host):
        """Slurm preempts a job as a whole, whichever of its nodes is needed."""
        before = self.restarts(report)
        self.tool("srun", "--partition=urgent", f"--nodelist=n{host + 1}", "--exclusive", "true")
        until(lambda: self.restarts(report) > before)

    def kill_host(self, folder):
        self.tool("sh", "-c", 'for p in $(pgrep -x starling); do '
                  '[ "$(readlink /proc/$p/cwd)" != "$0" ] || kill -9 $p; done', folder)

    def test_the_job_requeues_itself_before_its_time_limit(self):
        rounds = ("--set", "rounds.max=70")
        self.up_script("run", "--sbatch=--time=2", "--config", "pause=1", *rounds)
        self.assert_whole("run", self.script_in_one_process(*rounds), 70, was_disturbed=True)
        record = json.loads((self.folder / "run.cluster/job.json").read_text())
        self.assertGreater(record["hosts"][0]["restarts"], 0)
        self.assertEqual(record["crashes"], 0)

    def test_a_package_with_arguments_saves_the_swarm_s_best_model_through_a_kill(self):
        shutil.copytree(ROOT / "tests/python/apps/project", self.folder / "project")
        self.write("scripted.yaml", {**runs.SCRIPTED, "swarm": {"nodes": 3},
                                     "rounds": {"max": 12}})
        self.call(*self.up_words("run", "--yes", "--detach", "--data", "sites/{host}.csv", "-m",
                                 "project.train", "--include", "project/settings.json",
                                 file="scripted.yaml"),
                  "--", "--data", "{data}", "--out", "{output}", "--pause=0.7")
        self.await_round("run", 3)
        folder = (self.folder / "run.cluster/hosts/west").resolve()
        self.kill_host(folder)
        self.call("attach", "run")
        losses = {one["round"]: one["loss"] for one in self.result("run")["per_round"]}
        best = json.loads(self.tool("python3", "-c", "import json, sys, torch; "
                                    "best = torch.load(sys.argv[1]); del best['ema']; "
                                    "print(json.dumps(best))", folder / "node-2/best.pt"))
        self.assertAlmostEqual(best["loss"], losses[best["epoch"]], 6)
        self.assertAlmostEqual(best["loss"], min(losses.values()), 6)

    def test_a_host_that_is_killed_has_the_job_requeued(self):
        rounds = ("--set", "rounds.max=24")
        self.up("run", "--detach", "--set", "faults.work=500ms", *rounds)
        self.await_round("run", 4)
        folder = (self.folder / "run.cluster/hosts/north").resolve()
        self.kill_host(folder)
        self.call("attach", "run")
        self.assert_whole("run", self.one_process(*rounds), 24, was_disturbed=True)

    def test_hosts_share_a_machine_and_prometheus_is_told_where_they_are(self):
        self.flags = ["--sbatch=--nodelist=n2", "--sbatch=--nodes=1"]
        self.up("run", "--detach", "--set", "faults.work=1s", "--set", "rounds.max=1000")
        self.await_round("run", 1)
        groups = json.loads((self.folder / "run.targets.json").read_text())
        self.assertEqual([one["labels"]["instance"] for one in groups], list(runs.SITES))
        for one in groups:
            self.assertRegex(one["targets"][0], r"^n2:\d+$")
            url = f"http://{one['targets'][0]}/metrics"
            with self.assertRaisesRegex(OSError, "401"):
                urllib.request.urlopen(url).close()
            with urllib.request.urlopen(f"{url}?token={one['labels']['__param_token']}") as page:
                self.assertIn(b"starling_peer_connected", page.read())
        self.assertEqual((self.folder / "run.targets.json").stat().st_mode & 0o777, 0o600)

    def test_a_script_gets_its_resources_and_no_rank_of_srun(self):
        self.write("code/train.py", RANKS)
        self.up_script("run", "--cpus", "2", "--memory", "1G")
        seen = json.loads((self.folder / "run.cluster/hosts/west/seen.json").read_text())
        self.assertEqual((seen["SLURM_CPUS_PER_TASK"], seen["SLURM_MEM_PER_CPU"]), ("2", "512"))
        self.assertFalse({"SLURM_NTASKS", "SLURM_PROCID", "SLURM_LOCALID"} & set(seen))

    def test_the_command_of_the_readme_trains(self):
        (self.folder / "examples").symlink_to(ROOT / "examples")
        words = re.search(r"^starling (up .*)", (ROOT / "README.md").read_text("utf-8"), re.M)[1]
        self.call(*words.split())
        self.assertGreater(self.result("run")["swarm_model"]["accuracy"], 0.9)

    def test_a_search_is_preempted_and_meets_its_budget(self):
        self.write("simulate.sh", 'sleep 0.3; echo "$((($1 - 7) * ($1 - 7)))"\n')
        self.write("search.yaml", {"swarm": {"nodes": 3}, "objective": {
            "kind": "process", "command": ["sh", "simulate.sh", "{n}"], "evaluations": 200,
            "variables": [{"name": "n", "kind": "integer", "low": -50, "high": 50},
                          {"name": "unused", "low": 0, "high": 1}]}})
        self.up("run", "--detach", file="search.yaml")
        self.await_round("run", 3)
        self.disturb("run", 1)
        self.call("attach", "run")
        found = self.result("run")["search"]
        self.assertEqual((found["evaluations"], found["failed"], found["point"][0]["value"]),
                         (200, 0, 7))
        self.assertEqual(len((self.folder / "run/evaluations.csv").read_text().splitlines()), 201)

    def test_what_slurm_rejects_leaves_nothing_behind(self):
        said = self.up("run", "--sbatch=--partition=none", status=2)
        self.assertTrue(re.search("invalid partition", said, re.I), said)
        self.assertFalse(list(self.folder.glob("run*")))


if __name__ == "__main__":
    runs.main()
