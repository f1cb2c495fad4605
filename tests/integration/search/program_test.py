#!/usr/bin/env python3
"""A program that fails is minimised in one process and on hosts.

Usage: program_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
import hosts  # noqa: E402

SWARM = """swarm: {nodes: 6}
checkpoint: {path: checkpoint}
objective:
  kind: process
  command: [env, CALLS=calls, sh, simulate.sh, "{point_number}", "{modulus}", "{wall}", "{ribs}",
            "{material}"]
  variables:
    - {name: modulus, low: 1e10, high: 2e11}
    - {name: wall, kind: logarithmic, low: 0.0001, high: 0.1}
    - {name: ribs, kind: integer, low: 0, high: 8}
    - {name: material, values: [steel, "7075", "Ti, grade 5"]}
    - {name: length, value: 1.5}
  constraints: [stress]
  evaluations: 900
  time_limit: 3s
"""
SHORT = ("--set=objective.evaluations=30",)


class Search(unittest.TestCase):
    starling = ""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(HERE / "simulate.sh", self.folder)
        (self.folder / "swarm.yaml").write_text(SWARM)

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, timeout=120, env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr if status else done.stdout

    def rows(self, report):
        with open(self.folder / report / "evaluations.csv", newline="") as file:
            return list(csv.DictReader(file))

    def calls(self):
        return (self.folder / "calls").read_text().split()

    def fleet(self):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(3)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses)
        self.addCleanup(fleet.close)
        fleet.write(SWARM + "hosts:\n")
        for name in fleet.names:
            fleet.flags[name] = ["--report", name, f"--set=checkpoint.path={name}.checkpoint"]
        return fleet

    def reach(self, fleet, name, count):
        def is_there(line):
            return line.startswith("evaluations ") and int(
                line.split()[1].replace(",", "")) >= count
        self.assertTrue(fleet.wait_for_line(name, is_there), fleet.log(name)[-3000:])

    def finish(self, fleet, status=0):
        for name, ended in fleet.wait().items():
            self.assertEqual(ended, status, name + fleet.log(name)[-3000:])

    def check_optimum(self, result):
        point = {one["name"]: one["value"] for one in result["search"]["point"]}
        self.assertEqual((point["ribs"], point["material"], point["length"]), (3, "7075", 1.5))
        self.assertGreaterEqual(point["wall"], 0.002)
        self.assertAlmostEqual(result["loss"], 1, delta=0.1)
        return point


class Hosts(Search):
    def test_a_host_is_killed_and_returns_and_all_are_stopped_and_resumed(self):
        fleet = self.fleet()
        port, = hosts.free_ports(1)
        fleet.flags["a"].append(f"--metrics=127.0.0.1:{port}")
        fleet.start()
        self.reach(fleet, "a", 100)
        fleet.kill("b")
        self.reach(fleet, "a", 200)
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as page:
            self.assertIn("\nstarling_search_budget 900\n", page.read().decode())
        fleet.start("b")
        self.reach(fleet, "a", 500)
        for name in fleet.names:
            fleet.signal(name, signal.SIGTERM)
        self.finish(fleet, status=1)
        before = self.rows("a")
        self.assertTrue(any(row["worker"].startswith("b/") for row in before[300:]))
        for name in fleet.names:
            fleet.start(name, more=["--resume", f"{name}.checkpoint"])
        self.finish(fleet)

        rows = self.rows("a")
        self.assertEqual((len(rows), rows[:len(before)]), (900, before))
        self.assertLessEqual(len(self.calls()), 900 + 2 + 6)  # those that were running
        self.assertEqual({row["worker"][0] for row in rows[len(before):]}, set("abc"))
        self.assertEqual({row["status"] for row in rows}, {"ok", "failed", "timed_out"})
        self.assertFalse([row for row in rows if row["check"].startswith("disproves")])
        points = [self.check_optimum(fleet.result(name)) for name in fleet.names]
        self.assertEqual(points, points[:1] * 3)
        page = (self.folder / "a/report.html").read_text()
        self.assertLess(page.index(repr(points[0]["wall"])), page.index("Convergence"))
        self.call("verify", "a")

    def test_the_first_host_is_killed_and_repeats_only_what_was_running(self):
        fleet = self.fleet()
        fleet.start()
        self.reach(fleet, "a", 300)
        fleet.kill("a")
        fleet.start("a", more=["--resume", "a.checkpoint"])
        self.finish(fleet)
        self.assertEqual(len(self.rows("a")), 900)
        self.assertLessEqual(len(self.calls()), 900 + 6)
        self.check_optimum(fleet.result("c"))

    def test_provisioned_hosts_get_the_program(self):
        listed = [{"name": name, "address": f"127.0.0.1:{port}", "nodes": 3}
                  for name, port in zip("ab", hosts.free_ports(2))]
        (self.folder / "swarm.yaml").write_text(
            f"{SWARM.replace('900', '30')}hosts: {json.dumps({'list': listed})}\n")
        self.call("provision", "swarm.yaml", "-o", "out")
        (self.folder / "simulate.sh").unlink()
        started = [self.enterContext(subprocess.Popen(
            [self.folder / "out" / name / "start.sh"], stdout=subprocess.PIPE, text=True,
            stderr=subprocess.STDOUT, env={**hosts.clean_environment(), "STARLING": self.starling}))
            for name in "ab"]
        for one in started:
            self.addCleanup(one.kill)
            self.assertRegex(one.communicate(timeout=120)[0], r"evaluations +30 of 30")
            self.assertEqual(one.returncode, 0)


class Process(Search):
    def result(self, *words):
        return json.loads(self.call("run", "swarm.yaml", "--json=-", *words))

    def test_the_workers_do_not_change_the_result(self):
        found = [self.result(*SHORT, f"--threads={workers}", f"--report={workers}",
                             f"--set=checkpoint.path={workers}.checkpoint") for workers in (1, 5)]
        self.assertEqual(found[0]["search"]["point"], found[1]["search"]["point"])
        self.assertEqual(len(self.calls()), 60)
        self.assertEqual({row["worker"] for row in self.rows("5")}, set("01234"))
        failed = next(row for row in self.rows("1") if row["point_number"] == "7")
        self.assertEqual((failed["status"], failed["value"]), ("failed", ""))
        self.assertIn("the mesh is degenerate", failed["error"])

    def test_a_kill_after_55_of_60_repeats_only_the_call_that_was_running(self):
        (self.folder / "simulate.sh").write_text(
            'echo "$1" >> calls\n[ "$1" = 56 ] && mkdir killed && kill -KILL "$(cat pid)"\n'
            'echo "$4 -1"\n')
        words = ["run", "swarm.yaml", "--threads=1", "--set=objective.evaluations=60"]
        killed = subprocess.run(["sh", "-c", 'echo $$ > pid; exec "$@"', "sh", self.starling,
                                 *words], cwd=self.folder, capture_output=True, timeout=120,
                                env=hosts.clean_environment())
        self.assertEqual(killed.returncode, -signal.SIGKILL, killed.stderr)
        self.call(*words, "--resume=checkpoint", "--report=resumed")
        self.assertEqual(self.calls(), [str(n) for n in (*range(1, 57), *range(56, 61))])
        self.call(*words, "--set=checkpoint.path=other", "--report=calm")
        self.assertEqual(*([(row["modulus"], row["value"]) for row in self.rows(report)]
                           for report in ("resumed", "calm")))

    def test_version_1_of_the_journal_and_its_log_resumes(self):
        shutil.copytree(HERE / "journal1", self.folder, dirs_exist_ok=True)
        self.call("run", "swarm.yaml", "--resume=checkpoint", "--report=out")
        rows = self.rows("out")
        self.assertEqual((len(rows), len(self.calls())), (60, 5))
        self.assertEqual([row["status"] for row in rows].count("failed"), 1)
        for row in rows:
            self.assertIn(row["value"], ("", row["x"]))

    def test_a_finished_search_goes_on_with_a_larger_budget(self):
        self.result(*SHORT)
        self.assertEqual(self.result(*SHORT, "--resume=checkpoint")["search"]["evaluations"], 30)
        self.check_optimum(self.result("--resume=checkpoint", "--set=objective.time_limit=1s",
                                       "--set=objective.evaluations=600"))
        self.assertEqual(len(self.calls()), 600)

    def test_a_search_in_which_all_calls_fail_stops_with_the_first_error(self):
        for script, error in (("echo no licence >&2; exit 3", "no licence"), ("echo 1", "stress"),
                              ("echo nan 0", "NaN"), ("true", "printed nothing")):
            with self.subTest(script):
                (self.folder / "simulate.sh").write_text(f"echo $1 >> calls; {script}\n")
                (self.folder / "calls").write_text("")
                self.assertIn(error, self.call("run", "swarm.yaml", "--threads=1", status=1))
                self.assertEqual(len(self.calls()), 30)

    def test_a_search_without_a_feasible_point_fails_and_names_the_nearest(self):
        (self.folder / "simulate.sh").write_text('echo "0 $(($4 + 1))"\n')
        self.assertIn("no point has met the constraints",
                      self.call("run", "swarm.yaml", *SHORT, "--json=run.json", status=1))
        search = json.loads((self.folder / "run.json").read_text())["search"]
        self.assertEqual((search["feasible"], search["constraints"]),
                         (False, [{"name": "stress", "value": 1}]))


if __name__ == "__main__":
    Search.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
