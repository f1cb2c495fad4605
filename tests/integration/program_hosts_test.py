#!/usr/bin/env python3
"""Sites approve a federated program and run it, each in a process of its own.

Usage: program_hosts_test.py STARLING [UNITTEST OPTION]…
"""
import io
import json
import math
import pathlib
import random
import re
import signal
import struct
import subprocess
import sys
import tarfile
import tempfile
import unittest
import urllib.request

import hosts

GLM = ("glm", "--formula", "y ~ x", "--family", "binomial")
TREES = ("boosted_trees", "--formula", "y ~ x", "--trees", "30", "--depth", "2", "--bins", "4")
SWARM = "program: study.onnx\nhosts:\n"


class Sites(unittest.TestCase):
    """The hosts a, b, …, each with the table tables/NAME.csv. The centre runs on a."""
    starling, count = None, 3

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(self.count)]
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM)
        (self.folder / "tables").mkdir()
        for site, name in enumerate(self.fleet.names):
            self.write(f"tables/{name}.csv", self.table(site))
            self.fleet.flags[name] = ["--data", f"tables/{name}.csv"]

    def table(self, site):
        draw = random.Random(site)
        numbers = [draw.gauss(0, 1) for _ in range(80)]
        return "x,y\n" + "".join(f"{x:.6f},{int(draw.random() < 1 / (1 + math.exp(-x)))}\n"
                                 for x in numbers)

    def write(self, name, text):
        (self.folder / name).write_text(text, encoding="utf-8")

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, timeout=120, env=hosts.clean_environment(), check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout if status == 0 else done.stderr

    def build(self, *program):
        self.call("program", "build", *program, "-o", "study.onnx")

    def approve(self, *more, names=None):
        for name in names or self.fleet.names:
            said = self.call("program", "approve", "study.onnx", "--key", f"{name}.key", *more)
        return said

    def run_hosts(self, *more, status=0):
        self.fleet.forget()
        self.fleet.start(more=more)
        return self.await_hosts(status=status)

    def await_hosts(self, *names, status=0):
        """The centre's results."""
        for name, ended in self.fleet.wait(*names).items():
            self.assertEqual(ended, status, self.fleet.log(name))
        return self.fleet.result("a")["program"].get("results")

    def in_bare_loop(self, *more):
        return json.loads(self.call("program", "run", "study.onnx", "--data", "tables",
                                    "--json", "-", *more))

    def rejection(self, name, *more):
        return self.call(*self.fleet.words(name, *more)[1:], status=2)

    def sent(self, name):
        text = (self.folder / f"{name}.approvals/sent.jsonl").read_text("utf-8")
        return [json.loads(line) for line in text.splitlines()]


class Hosts(Sites):
    def test_hosts_give_the_bits_of_one_process_and_log_what_they_send(self):
        self.build(*GLM)
        approved = self.approve()
        expected = self.in_bare_loop()["coefficients"]
        self.fleet.flags["a"] += ["--report", "report"]
        self.assertEqual(self.run_hosts()["coefficients"], expected)
        self.assertNotIn("results", self.fleet.result("b")["program"])
        self.call("verify", "report")
        self.assertIn("federated program", self.call("report", "report", status=2))
        self.assertIn("Intercept", (self.folder / "report/report.html").read_text("utf-8"))
        logged = sum(len(value["numbers"]) for entry in self.sent("b")
                     for value in entry.get("values", ()))
        self.assertEqual(logged, self.fleet.result("b")["program"]["sites_here"][0]["numbers_sent"])
        allowed = re.search(r"([\d,]+) numbers", approved).group(1).replace(",", "")
        self.assertTrue(0 < logged <= int(allowed), approved)
        self.assertIn("1 run, which is used", self.rejection("b"))
        alone = self.call("run", "swarm.yaml", "--set", "data.kind=csv", "--set",
                          "data.path=tables/{host}.csv", "--json", "-")
        self.assertEqual(json.loads(alone)["program"]["results"]["coefficients"], expected)

    def test_a_host_runs_only_the_program_swarm_and_policy_that_it_has_approved(self):
        self.build(*GLM)
        self.assertIn("starling program approve", self.rejection("b"))
        self.write("policy.yaml", "columns: [x]\n")
        self.write("budget.yaml", "budget: 10\n")
        for policy, why in (("policy.yaml", "the column y"), ("budget.yaml", "budget is 10")):
            self.assertIn(why, self.call("program", "approve", "study.onnx", "--key", "b.key",
                                         "--policy", policy, status=2))
        self.assertEqual(list(self.folder.glob("b.approvals/*.approval")), [])
        self.write("rows.yaml", "parameters_per_row: 0.001\n")
        self.approve("--policy", "rows.yaml", names="b")
        self.assertIn("too few rows", self.rejection("b"))
        self.approve(names="b")
        for setting, why in (("swarm.name=other", "another swarm"),
                             ("secure_aggregation.enabled=true", "another swarm"),
                             ("program.policy=policy.yaml", "not the policy that was approved"),
                             ("program.hash=" + "0" * 64, "has the hash"),
                             ("rounds.quorum=0.5", "does not work with a federated program")):
            self.assertIn(why, self.rejection("b", "--set", setting))
        self.assertIn("not signed", self.rejection("c", "--set", "program.approvals=b.approvals"))
        self.approve("--runs", "0", names="b")
        self.assertIn("withdrawn", self.rejection("b"))

    def test_provisioned_folders_have_the_program_and_run_it(self):
        self.build(*GLM)
        self.write("study.yaml", SWARM + "  list:\n" + "".join(
            f'    - {{name: {name}, address: "{address}", nodes: 1}}\n'
            for name, address in zip(self.fleet.names, self.fleet.addresses)))
        self.call("provision", "study.yaml", "--archive")
        with tarfile.open(self.folder / "hosts/b.tar.gz") as archive:
            self.assertIn("b/study.onnx", archive.getnames())
        started = []
        for name in self.fleet.names:
            self.call("program", "approve", f"hosts/{name}/study.onnx", "--key",
                      f"hosts/{name}/node.key", "--swarm", f"hosts/{name}/swarm.yaml")
            started.append(subprocess.Popen(
                [f"hosts/{name}/start.sh", "--data", f"tables/{name}.csv"], cwd=self.folder,
                env={**hosts.clean_environment(), "STARLING": self.starling},
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            self.addCleanup(started[-1].kill)
        self.assertEqual([host.wait(120) for host in started], [0, 0, 0])
        found = json.loads((self.folder / "hosts/a/report/results.json").read_text("utf-8"))
        self.assertEqual(found["coefficients"], self.in_bare_loop()["coefficients"])
        self.call("provision", "hosts/swarm.yaml", "--add", "d", "--address", "127.0.0.1:7604",
                  "--nodes", "1")
        self.assertIn("{nodes: 4}", (self.folder / "hosts/d/swarm.yaml").read_text("utf-8"))
        (self.folder / "study.onnx").unlink()
        self.assertIn("program.file", self.call("provision", "study.yaml", status=2))

    def test_a_site_receives_the_file_by_its_hash_and_the_centre_needs_no_table(self):
        self.build(*GLM)
        self.fleet.nodes["a"], self.fleet.roles["a"], self.fleet.flags["a"] = 0, "coordinator", []
        self.fleet.write(SWARM)
        (self.folder / "tables/a.csv").unlink()
        digest = re.search("[0-9a-f]{64}", self.approve("--runs", "2", names="b")).group()
        self.fleet.flags["c"] += ["--set", "program.file=", "--set", f"program.hash={digest}"]
        self.run_hosts(status=1)
        self.assertIn("site c: it has not approved", self.fleet.result("b")["detail"])
        self.call("program", "approve", f"c.approvals/{digest}.onnx", "--key", "c.key")
        self.assertEqual(self.run_hosts()["coefficients"], self.in_bare_loop()["coefficients"])

    def test_a_breach_at_one_site_stops_all_and_none_of_its_numbers_leave(self):
        self.build(*GLM)
        self.approve()
        self.write("policy.yaml", "smallest_cell: 81\n")
        self.approve("--policy", "policy.yaml", names="c")
        self.assertIsNone(self.run_hosts(status=1))
        for name in "abc":
            result = self.fleet.result(name)
            self.assertEqual(result["stopped_by"], "program_stopped")
            self.assertTrue(result["detail"].startswith("site c: "), result["detail"])
        self.assertNotIn("80", self.fleet.result("a")["detail"])
        self.assertEqual([entry["kind"] for entry in self.sent("c")], ["ready", "stop"])

    def test_masked_sums_agree_to_rounding_and_hide_the_summands(self):
        self.build(*GLM)
        self.fleet.flags["b"] += ["--outgoing", "outgoing"]
        for masked in (False, True):
            self.fleet.write(f"secure_aggregation: {{enabled: {str(masked).lower()}}}\n{SWARM}")
            self.approve()
            found = self.run_hosts()["coefficients"]
            summand = next(x for entry in reversed(self.sent("b"))
                           for value in entry.get("values", ()) for x in value["numbers"] if x % 1)
            outgoing = (self.folder / "outgoing").read_bytes()
            self.assertEqual(struct.pack("<d", summand) in outgoing, not masked)
        for own, expected in zip(found, self.in_bare_loop()["coefficients"], strict=True):
            self.assertAlmostEqual(own["estimate"], expected["estimate"], places=13)

    def with_rare_rows(self, **counts):
        """Gives each site so many rows with g = 1."""
        for site, name in enumerate(self.fleet.names):
            head, *lines = self.table(site).splitlines()
            self.write(f"tables/{name}.csv", f"{head},g\n" + "".join(
                f"{line},{int(i < counts[name])}\n" for i, line in enumerate(lines)))

    def test_a_host_maps_its_table_and_sits_out_with_zeros(self):
        self.with_rare_rows(a=30, b=20, c=2)
        self.build("glm", "--formula", "x ~ g", "--sit-out")
        expected = self.in_bare_loop()
        table = self.folder / "tables/b.csv"
        table.write_text(table.read_text().replace(",g", ",group", 1))
        self.write("tables/b.mapping.yaml", "variables: {g: group}\n")
        self.approve()
        found = self.run_hosts()
        self.assertEqual(found["coefficients"], expected["coefficients"])
        self.assertEqual((found["rows"], found["sites_sitting_out"]), (160, "c"))
        self.assertEqual({x for entry in self.sent("c") for value in entry.get("values", ())
                          for x in value["numbers"]}, {0})
        self.fleet.write(f"secure_aggregation: {{enabled: true}}\n{SWARM}")
        self.approve()
        self.assertIn("--total-cell", self.rejection("b"))

    def test_with_masks_a_policy_may_leave_its_cell_rule_to_the_total(self):
        self.fleet.write(f"secure_aggregation: {{enabled: true}}\n{SWARM}")
        self.write("policy.yaml", "total_cells: true\npairs: false\n")
        table = "crosstab", "--columns", "g,one", "--derive", "one=x > -99", "--levels", "g=0,1"
        for program, name in (((*table, "--levels", "one=0,1"), "counts"),
                              (("glm", "--formula", "x ~ g"), "coefficients")):
            self.with_rare_rows(a=2, b=3, c=1)
            self.build(*program, "--total-cell", "5")
            self.approve()
            self.assertIn("a policy with total_cells", self.rejection("b"))
            self.approve("--policy", "policy.yaml", "--runs", "2")
            found = self.run_hosts()[name]
            expected = json.loads(self.call("program", "run", *program, "--data", "tables",
                                            "--smallest-cell=0", "--json", "-"))[name]
            for own, right in zip(found, expected, strict=True):
                for key, value in right.items():
                    self.assertAlmostEqual(own[key], value, places=11)
            self.with_rare_rows(a=2, b=1, c=1)
            before = len(self.sent("b"))
            self.assertIsNone(self.run_hosts(status=1))
            self.assertIn("in the total of all sites", self.fleet.result("a")["detail"])
            self.assertEqual([entry for entry in self.sent("b")[before:]
                              if entry["kind"] == "masked" and entry["to"] == "centre"], [])

    def test_sites_of_a_split_model_send_to_each_other_and_keep_their_weights(self):
        self.build("split", "--site", "b=x", "--target", "y", "--target-site", "c", "--rounds", "5")
        self.write("policy.yaml", "reveal: true\n")
        self.approve("--policy", "policy.yaml")
        self.fleet.flags["b"] += ["--report", "report"]
        self.assertEqual(self.run_hosts()["training_loss"],
                         self.in_bare_loop("--policy", "policy.yaml")["training_loss"])
        self.assertIn("c", [entry["to"] for entry in self.sent("b")])
        self.assertIn("b/", (self.folder / "report/outputs.csv").read_text("utf-8"))

    def test_a_killed_site_stops_all_and_new_processes_resume_to_the_same_bits(self):
        self.build(*TREES)
        self.fleet.write(f"checkpoint: {{every: 4}}\n{SWARM}  return_within: 1s\n")
        self.write("policy.yaml", "smallest_cell: 0\n")
        self.approve("--policy", "policy.yaml", "--runs", "2")
        for name in "abc":
            self.fleet.flags[name] += ["--set", f"checkpoint.path={name}.state"]
        self.fleet.flags["b"] += ["--set", "program.log=b.log", "--metrics", "127.0.0.1:0"]
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_line("b", lambda line: '"iteration":20,' in line))
        self.fleet.signal("c", signal.SIGSTOP)
        port = re.search(r"metrics on port (\d+)", self.fleet.log("b")).group(1)
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=30) as page:
            self.assertRegex(page.read().decode(),
                             r'starling_program_numbers_sent_total\{place="b"\} [1-9]')
        self.fleet.kill("c")
        self.assertIsNone(self.await_hosts("a", "b", status=1))
        for name in "ab":
            self.assertIn("site c", self.fleet.result(name)["detail"])
        for name in "abc":
            self.fleet.flags[name] += ["--resume", f"{name}.state"]
        self.assertEqual(self.run_hosts()["nodes"],
                         self.in_bare_loop("--policy", "policy.yaml")["nodes"])
        self.assertGreater(self.fleet.result("a")["per_round"][0]["round"], 4)


def in_r(code):
    import pandas
    done = subprocess.run(["Rscript", "-e", f"library(survival); {code}"], capture_output=True,
                          text=True, check=True)
    return pandas.read_csv(io.StringIO(done.stdout))


class Rotterdam(Sites):
    """The 2,982 breast cancer patients of the Rotterdam tumour bank (Royston and Altman, 2013), as
    R's package survival has them. Site i has every fifth."""
    count = 5

    @classmethod
    def setUpClass(cls):
        cls.pooled = in_r("write.csv(rotterdam, row.names = FALSE)")

    def table(self, site):
        return self.pooled[site::5].to_csv(index=False)

    def on_hosts(self, *program):
        self.build(*program)
        self.approve()
        return self.run_hosts()

    def check(self, rows, column, expected):
        error = max(abs(row[column] / x - 1) for row, x in zip(rows, expected, strict=True))
        self.assertLess(error, 1e-8, column)

    def test_summary_equals_pandas(self):
        columns = ["age", "nodes", "pgr", "er"]
        rows = self.on_hosts("summary", "--columns", ",".join(columns))["summary"]
        self.check(rows, "count", self.pooled[columns].count())
        self.check(rows, "mean", self.pooled[columns].mean())
        self.check(rows, "standard_deviation", self.pooled[columns].std())

    def test_glm_equals_statsmodels_with_and_without_masks(self):
        from statsmodels.formula.api import logit
        formula = "death ~ year + age + nodes + pgr + hormon"
        fit = logit(formula, self.pooled).fit(disp=False, tol=1e-10)
        for masked in ("false", "true"):
            self.fleet.write(f"secure_aggregation: {{enabled: {masked}}}\n{SWARM}")
            results = self.on_hosts("glm", "--formula", formula, "--family", "binomial")
            self.check(results["coefficients"], "estimate", fit.params)
            self.check(results["coefficients"], "standard_error", fit.bse)

    def test_cox_equals_r(self):
        formula = "Surv(dtime, death) ~ age + meno + grade + nodes + pgr + er + hormon + year"
        fit = in_r(f"rotterdam$site <- seq_len(nrow(rotterdam)) %% 5; f <- coxph({formula} + "
                   "strata(site), rotterdam, eps = 1e-12, toler.chol = 1e-14); "
                   "write.csv(data.frame(beta = coef(f), error = sqrt(diag(vcov(f)))))")
        rows = self.on_hosts("cox", "--formula", formula)["coefficients"]
        self.check(rows, "estimate", fit["beta"])
        self.check(rows, "standard_error", fit["error"])


if __name__ == "__main__":
    Sites.starling = str(pathlib.Path(sys.argv[1]).resolve())
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
