#!/usr/bin/env python3
"""What a scheduler needs of a host that it starts again, without the scheduler.

Usage: restarts_test.py STARLING
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys

import hosts

sys.path.append(str(pathlib.Path(__file__).resolve().parent / "clusters"))
import runs  # noqa: E402

NAMES = ("north", "south", "west")
LOOP = """import os, numpy, starling
from steps.rate import RATE
print("threads", os.environ["OMP_NUM_THREADS"], "rank", os.environ.get("SLURM_PROCID"))
weights = [numpy.zeros(2, "f")]
for round in starling.attach(weights).rounds():
    weights[0] = weights[0] + RATE
    round.submit(examples=1)
"""
# Lustre without `flock` answers so.
NO_LOCKS = "#include <errno.h>\nint flock(int file, int how) { errno = ENOSYS; return -1; }"
ON_NFS = """#include <sys/vfs.h>
int statfs(const char* path, struct statfs* found) { found->f_type = 0x6969; return 0; }"""


class Restarts(runs.Workplace):
    def provision(self, swarm, *flags):
        self.write("listed.yaml", "".join(f"{key}: {json.dumps(value)}\n"
                                          for key, value in swarm.items()) +
                   "checkpoint: {every: 1}\nhosts:\n  list:\n" + "".join(
                       f"    - {{name: {name}, address: '127.0.0.1:{port}', nodes: 1}}\n"
                       for name, port in zip(NAMES, hosts.free_ports(3))))
        self.write("fleet.yaml", {"swarm": "listed.yaml", "hosts": [
            {"name": name, "at": "here", "directory": f"work/{name}"} for name in NAMES]})
        self.call("provision", "fleet.yaml", *flags)
        self.call("up", "hosts/fleet.yaml", "--services", "out", "--force")

    def start_hosts(self, names=NAMES, programs=None, flags=()):
        self.environment["PATH"] = f"{programs or self.starling.parent}:{os.environ['PATH']}"
        started = [self.start("sh", "-c", 'mkdir -p $0; cd $0; exec sh ../out/$0/start "$@"', name,
                              *flags) for name in names]
        return [self.ends(one) for one in started]

    def test_an_edited_module_is_trained_and_an_unchanged_one_is_not(self):
        self.write("code/train.py", LOOP)
        self.provision(runs.SCRIPTED, "--script", "code/train.py")
        self.assertTrue((self.folder / "hosts/west/code/steps/rate.py").exists())
        self.start_hosts()
        self.assertTrue(all("the run is over" in said for said in self.start_hosts()))
        self.write("code/steps/rate.py", "RATE = 0.5\n")
        self.provision(runs.SCRIPTED, "--script", "code/train.py")
        self.assertTrue(all("the script has changed" in said for said in self.start_hosts()))
        self.assertEqual(list(runs.weights_in(self.folder / "north/report")), [2, 2])
        self.call("up", "hosts/fleet.yaml", "--yes", "--report", "fleet")
        self.assertEqual(list(runs.weights_in(self.folder / "fleet/west")), [2, 2])

    def test_a_lost_report_is_written_from_the_last_checkpoint(self):
        self.provision({"swarm": {"nodes": 3}, "topology": {"kind": "star"}, "rounds": {"max": 4},
                        "model": {"kind": "softmax"},
                        "data": {"kind": "digits", "samples": 200, "side": 8}})
        self.start_hosts()
        before = self.result("north/report")
        (self.folder / "west/report/model.safetensors").unlink()
        shutil.rmtree(self.folder / "north/report")
        for name in "north", "west":
            self.assertIn("written from the checkpoint", self.start_hosts([name])[0])
            after = self.result(f"{name}/report")
            for key in "model_hash", "rounds", "run_id", "stopped_by":
                self.assertEqual(after[key], before[key])
            self.assertIn("the run is over", self.start_hosts([name])[0])

    def test_other_data_is_never_taken_for_the_finished_run(self):
        words = ("run", "swarm.yaml", "--set=data.path=sites/west.csv", "--set=checkpoint.every=1",
                 "--set=checkpoint.path=state", "--skip-finished")
        self.call(*words, "--report=run")
        self.assertIn("the run is over", self.call(*words, "--report=run"))
        self.write("sites/west.csv", runs.table(180, 9))
        for report in ("--report=run",), ("--report=other",), ():
            self.assertIn("the data has changed",
                          self.call(*words, *report, "--resume=state", status=2))
        first = self.result("run")["model_hash"]
        self.call(*words, "--report=run", "--resume=state", "--restart-if-changed")
        self.assertNotEqual(self.result("run")["model_hash"], first)

    def test_a_program_of_ones_own_obeys_the_flags_of_a_host(self):
        program = self.folder / "bin/starling"
        program.parent.mkdir()
        program.symlink_to(self.starling.parents[1] / "examples/cluster_host")
        self.provision(runs.TABLES | {"rounds": {"max": 4}, "data": {
            "kind": "csv", "path": str(self.folder / "sites/west.csv"), "label": "y"}})

        def start(*flags, names=NAMES):
            return self.start_hosts(names, program.parent, flags)[0]

        self.assertIn("round 2/4", start("--progress=0"))
        self.assertIn("the run is over", start())
        shutil.rmtree(self.folder / "north/report")
        self.assertIn("written from the checkpoint", start(names=["north"]))
        first = self.result("north/report")["model_hash"]

        said = start("--quiet", "--seed=9")
        self.assertIn("a new run begins", said)
        self.assertNotIn("round 4/4", said)
        self.assertNotEqual(self.result("north/report")["model_hash"], first)

        for table in self.folder.glob("**/west.csv"):
            table.write_text(runs.table(180, 9))
        self.assertIn("the data has changed", start("--seed=9"))

    def test_a_script_has_the_cores_of_its_task_and_not_its_rank(self):
        self.write("code/train.py", LOOP)
        self.environment["SLURM_PROCID"] = "2"
        core = min(os.sched_getaffinity(0))
        self.assertIn("threads 1 rank None", self.tool(
            "taskset", "-c", core, self.starling, "run", "scripted.yaml", "--set=swarm.nodes=1",
            "--script=code/train.py"))

    def test_a_plan_changes_nothing_and_shows_no_key(self):
        self.write("code/settings.yaml", "")
        for engine in "slurm", "kubernetes":
            self.engine = engine
            said = self.call(*self.up_words(runs.AWKWARD, "--script=code/train.py", "--gpus=2",
                                            "--include=code/settings.yaml", file="scripted.yaml"))
            self.assertIn("settings.yaml steps/rate.py train.py", said)
            self.assertRegex(said, "gpus-per-task=2|nvidia.com/gpu: 2")
            self.assertNotIn("node.key", said)
        self.assertFalse(list(self.folder.glob("*.cluster")))
        for flag, why in (("--memory=4", "such as 4G"), ("--sbatch=-N2", "needs --on slurm"),
                          ("--include=swarm.yaml", "is not in the folder of")):
            self.assertIn(why, self.call(*self.up_words(
                "run", "--script=code/train.py", flag, file="scripted.yaml"), status=2))

    def test_servers_warn_of_a_database_on_network_storage(self):
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", self.folder / "on_nfs.so"],
                       input=ON_NFS, text=True, check=True)
        self.call("federation", "init", "hub", f"--address=127.0.0.1:{hosts.free_ports(1)[0]}")
        self.environment["LD_PRELOAD"] = str(self.folder / "on_nfs.so")
        for words in (["federation", "serve", "hub"],
                      ["serve", "--state=jobs", "--page=127.0.0.1:0"]):
            with self.start("timeout", 30, self.starling, *words) as server:
                has_warned = any(" is on NFS, " in line for line in server.stdout)
                server.terminate()
            self.assertTrue(has_warned, words)

    def test_a_file_system_without_locks_is_named(self):
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", self.folder / "no_locks.so"],
                       input=NO_LOCKS, text=True, check=True)
        self.write("state.part-999999999", "")
        os.utime(self.folder / "state.part-999999999", (0, 0))
        self.call("federation", "init", "hub", "--address=127.0.0.1:1")
        self.environment["LD_PRELOAD"] = str(self.folder / "no_locks.so")
        self.call("run", "swarm.yaml", "--set=data.path=sites/west.csv", "--set=checkpoint.every=1",
                  "--set=checkpoint.path=state")
        self.assertEqual([path.name for path in self.folder.glob("state*")], ["state"])
        self.assertIn("use a file system with locks",
                      self.call("federation", "serve", "hub", status=1))


if __name__ == "__main__":
    runs.main()
