#!/usr/bin/env python3
"""`starling program` gives the results that formulas give by hand, or says why it has none.

Usage: command_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import hashlib
import json
import math
import os
import random
import re
import statistics
import subprocess

from program_case import NO_CELL_RULE, SOURCE, ProgramCase, column, main

ARMS = ("--levels", "arm=a,b")
LOGISTIC = ("glm", "--family", "binomial", "--formula")
CURVES = ("kaplan_meier", "--formula", "Surv(time, died) ~ 1", "--grid")


def patients():
    draw = random.Random(3)
    rows = []
    for _ in range(300):
        age, arm = draw.randint(30, 90), draw.choice("ab")
        rows.append({"age": age, "arm": arm, "weight": round(draw.gauss(60 + age / 5, 8), 1),
                     "died": int(draw.random() < age / 150 + 0.2 * (arm == "b")),
                     "time": draw.randint(1, 40)})
    return rows


class Patients(ProgramCase):
    def setUp(self):
        super().setUp()
        self.rows = patients()
        self.write_sites(self.rows)

    def change(self, **columns):
        self.write_sites([{**row, **{name: make(row) for name, make in columns.items()}}
                          for row in self.rows])

    def rejected(self, *words, status=2):
        done = self.call("program", "run", *words, "--data", "sites", status=status)
        self.assertEqual(done.stdout, "")
        return done.stderr

    def count(self, arm, died):
        return sum(row["arm"] == arm and row["died"] == died for row in self.rows)


class Results(Patients):
    def test_one_indicator_gives_the_log_odds_ratio_and_woolfs_error(self):
        intercept, arm = self.fit(*LOGISTIC, "died ~ arm", *ARMS)["coefficients"]
        a, b, c, d = (self.count(level, died) for level in "ab" for died in (0, 1))
        self.assertEqual((intercept["name"], arm["name"]), ("Intercept", "arm[T.b]"))
        self.assertAlmostEqual(intercept["estimate"], math.log(b / a), 10)
        self.assertAlmostEqual(arm["odds_ratio"], a * d / (b * c), 10)
        self.assertAlmostEqual(arm["standard_error"], math.sqrt(1 / a + 1 / b + 1 / c + 1 / d), 10)

    def test_a_linear_model_is_least_squares_and_predicts(self):
        found = self.fit("glm", "--formula", "weight ~ age", "--csv", "out.csv")
        slope, intercept = statistics.linear_regression(column(self.rows, "age"),
                                                        column(self.rows, "weight"))
        with open(self.folder / "out.csv", encoding="utf-8") as file:
            self.assertEqual([float(row["estimate"]) for row in csv.DictReader(file)],
                             column(found["coefficients"], "estimate"))
        self.write_table("new.csv", [{"id": 1, "age": 50}, {"id": 2, "age": ""}])
        first, second = column(self.predict("new.csv"), "prediction")
        self.assertAlmostEqual(float(first), intercept + 50 * slope, 9)
        self.assertEqual(second, "")

    def test_summary_and_crosstab_count_the_pooled_rows(self):
        (age,) = self.fit("summary", "--columns", "age")["summary"]
        self.assertAlmostEqual(age["mean"], statistics.fmean(column(self.rows, "age")), 10)
        self.assertAlmostEqual(age["standard_deviation"],
                               statistics.stdev(column(self.rows, "age")), 10)
        found = self.fit("crosstab", "--columns", "arm,died", *ARMS, "--levels", "died=0,1")
        self.assertEqual(column(found["counts"], "died=1"), [self.count(arm, 1) for arm in "ab"])

    def test_the_score_of_a_cox_model_is_zero_within_the_sites(self):
        found = self.fit("cox", "--formula", "Surv(time, died) ~ age", "--ties", "breslow")
        beta, score = found["coefficients"][0]["estimate"], 0
        for site in (self.rows[i::3] for i in range(3)):
            for row in (row for row in site if row["died"]):
                ages = [other["age"] for other in site if other["time"] >= row["time"]]
                score += row["age"] - statistics.fmean(ages, [math.exp(beta * x) for x in ages])
        self.assertAlmostEqual(score, 0, 6)

    def test_a_curve_without_censoring_is_the_fraction_that_is_left(self):
        self.change(died=lambda row: 1)
        for point in self.fit(*CURVES, "10,20,30")["survival"]:
            left = statistics.fmean(row["time"] > point["time"] for row in self.rows)
            self.assertAlmostEqual(point["survival"], left, 12)

    def test_trees_clusters_and_components_find_what_was_planted(self):
        self.change(old=lambda row: 100 * (row["age"] >= 60), twice=lambda row: 2 * row["age"])
        self.write_table("new.csv", [{"age": 59, "weight": 70}, {"age": 60, "weight": 70}])
        self.fit("boosted_trees", "--formula", "old ~ weight + age", "--trees", 1, "--depth", 2,
                 "--rate", 1, "--lambda", 0, "--breaks", "age=50,60,70", *NO_CELL_RULE)
        predictions = column(self.predict("new.csv"), "prediction")
        self.assertEqual([round(float(x), 8) for x in predictions], [0, 100])
        found = self.fit("kmeans", "--columns", "old", "--clusters", 2)
        self.assertEqual(sorted(list(found["centres"][0].values())[2:]), [0, 100])
        found = self.fit("pca", "--columns", "age,twice")
        self.assertAlmostEqual(found["components"][0]["variance"],
                               5 * statistics.variance(column(self.rows, "age")), 8)

    def test_sites_may_write_their_tables_differently(self):
        words = ("glm", "--formula", "weight ~ age + arm", *ARMS)
        expected = self.fit(*words)["coefficients"]
        self.write_table("sites/s0.csv", [{**dict(reversed(row.items())),
                                           "weight": str(row["weight"]).replace(".", ",")}
                                          for row in self.rows[::3]], delimiter=";")
        (self.folder / "sites/s1.csv").unlink()
        (self.folder / "sites/s1.jsonl").write_text("\n".join(map(json.dumps, self.rows[1::3])))
        self.assertEqual(self.fit(*words)["coefficients"], expected)

    def test_names_stay_text_in_the_report_and_in_csv(self):
        self.change(arm=lambda row: {"a": "=1+1", "b": "<script>"}[row["arm"]])
        self.fit(*CURVES[:2], "Surv(time, died) ~ arm", "--grid", "20,40", "--report", "report",
                 "--levels", "arm==1+1,<script>", *NO_CELL_RULE)
        page = (self.folder / "report/report.html").read_text(encoding="utf-8")
        self.assertNotIn("<script", page)
        self.assertIn("&lt;script&gt;", page)
        self.assertNotRegex((self.folder / "report/groups.csv").read_text(), '\n"?=')

    def test_a_report_replaces_the_earlier_one_and_serves_as_a_model(self):
        self.fit("summary", "--columns", "age", "--report", "report")
        self.fit(*LOGISTIC, "died ~ age", "--report", "report")
        self.assertEqual(sorted(os.listdir(self.folder / "report")),
                         ["coefficients.csv", "covariance.csv", "manifest.dsse.json", "report.html",
                          "results.json"])
        self.assertEqual(self.call("predict", "report", "-", stdin="age\n40\n70\n").stdout.count(
            "\n0."), 2)
        self.assertIn("auc", self.call("evaluate", "report", "sites/s0.csv").stdout)


class NoAnswer(Patients):
    def test_the_cause_is_named_and_no_coefficient_is_given(self):
        self.change(months=lambda row: 12 * row["age"], old=lambda row: int(row["age"] > 60),
                    late=lambda row: int(row["died"] and row["time"] > 20), none=lambda row: "",
                    one=lambda row: 1, early=lambda row: int(row["time"] < 15))
        cox = ("cox", "--formula")
        for words, cause in (
                ((*LOGISTIC, "died ~ age + weight + months"), "collinear columns: age, months "),
                ((*LOGISTIC, "old ~ age"), "separation"),
                ((*LOGISTIC, "died ~ age + late"), "separation.* of late;"),
                ((*LOGISTIC, "died ~ age", "--max-iterations", 1), "no convergence in 1 "),
                ((*LOGISTIC, "time ~ age"), "'time' is neither 0 nor 1 in 29. rows"),
                ((*LOGISTIC, "died ~ log(old)"), "'old' is not positive"),
                ((*LOGISTIC, "died ~ arm", "--levels", "arm=a,b,c"), r"arm\[T.c\] is 0 in every"),
                ((*LOGISTIC, "died ~ age", "--byzantine", 2), "needs at least 5 sites"),
                ((*CURVES[:2], "Surv(none, died) ~ 1", "--grid", 1), "no site has a row"),
                ((*cox, "Surv(time, died) ~ age + one"), "collinear column: one "),
                ((*cox, "Surv(time, died) ~ age + early"), "separation.* of early;")):
            with self.subTest(words):
                found = self.fit(*words, *NO_CELL_RULE, status=1)
                self.assertRegex(found["failure"], cause)
                self.assertNotIn("coefficients", found)
        self.assertIn("its run failed",
                      self.call("predict", "out.json", "sites/s0.csv", status=2).stderr)

    def test_dropped_rows_are_counted(self):
        self.change(weight=lambda row: "NA" if row["age"] < 40 else row["weight"])
        found = self.fit(*LOGISTIC, "died ~ weight")
        young = sum(row["age"] < 40 for row in self.rows)
        self.assertEqual((found["rows"], found["dropped_rows"]), (300 - young, young))
        self.assertIn(f"dropped {young} of 300 rows", found["warnings"][0])

    def test_cells_with_a_unit_need_a_factor_at_each_site(self):
        for site, cell in enumerate(("70 mg", "50 mg", "0.125 g")):
            self.write_table(f"sites/s{site}.csv", [{"dose": cell, "arm": "a"}] * 9)
        self.assertRegex(self.rejected("summary", "--columns", "dose"), "s0: .*without a unit")
        self.call("program", "build", "summary", "--columns", "dose", "-o", "study.onnx")
        (self.folder / "swarm.yaml").write_text(
            "program: study.onnx\ndata: {kind: csv, path: 'sites/{host}.csv'}\nhosts:\n  list:\n"
            + "".join(f"    - {{name: s{site}, address: '127.0.0.1:760{site}', nodes: 1, "
                      f"columns: [dose: {factor}]}}\n" for site, factor in enumerate((1, 1, 1000))))
        found = json.loads(self.call("run", "swarm.yaml", "--json", "-").stdout)
        self.assertAlmostEqual(found["program"]["results"]["summary"][0]["mean"], 245 / 3, 10)

    def test_a_site_without_rows_is_named(self):
        (self.folder / "sites/s1.csv").write_text("age,arm,died\n")
        for words in (("summary", "--columns", "age"),
                      ("crosstab", "--columns", "arm,died", *ARMS, "--levels", "died=0,1")):
            self.assertRegex(self.rejected(*words), "s1: .*no rows")

    def test_the_cell_rule_covers_the_reference_category_and_both_outcomes(self):
        for rare in (4, 5):
            self.write_sites([{**row, "few": int(i < 3 * rare), "many": int(i >= 3 * rare)}
                              for i, row in enumerate(self.rows)])
            for words in (("glm", "--formula", "age ~ many", "--levels", "many=0,1"),
                          ("cox", "--formula", "Surv(time, died) ~ many", "--levels", "many=0,1"),
                          ("glm", "--formula", "few ~ age", "--family", "poisson"),
                          (*LOGISTIC, "few ~ age"), (*LOGISTIC, "many ~ age")):
                with self.subTest(words, rare=rare):
                    if rare == 5:
                        self.assertEqual(self.fit(*words)["rows"], 300)
                    else:
                        self.assertIn("(one has 4)", self.rejected(*words, status=1))
        self.write_sites([{**row, "a": int(i >= 150), "b": int(i >= 6 and i < 225)}
                          for i, row in enumerate(self.rows)])
        self.assertIn("(one has 2)", self.rejected(
            "glm", "--formula", "age ~ a * b", "--levels", "a=0,1", "--levels", "b=0,1", status=1))

    def test_noise_gives_whole_counts_from_crosstab_and_is_rejected_by_the_others(self):
        (self.folder / "swarm.yaml").write_text(
            "program: {file: study.onnx, noise: 0.5}\ndata: {kind: csv, path: sites}\n")
        for words in (("summary", "--columns", "age"), (*LOGISTIC, "died ~ age"), (*CURVES, 20),
                      ("cox", "--formula", "Surv(time, died) ~ age")):
            self.call("program", "build", *words, "-o", "study.onnx")
            self.assertIn("accepted: crosstab", self.call("run", "swarm.yaml", status=2).stderr)
        self.call("program", "build", "crosstab", "--columns", "arm,died", "--levels", "died=0,1",
                  "--levels", "arm=a,b,c,d,e,f,g,h,i,j,k,l", "-o", "study.onnx")
        found = json.loads(self.call("run", "swarm.yaml", "--json", "-").stdout)
        found = found["program"]["results"]
        for row in found["counts"]:
            for died in (0, 1):
                count = row[f"died={died}"]
                self.assertTrue(count >= 0 and count == round(count), count)
                self.assertAlmostEqual(count, self.count(row["arm"], died), delta=9)  # 10 sigma
        self.assertNotIn("dropped", json.dumps(found))
        self.assertEqual((found["p_value"], round(found["epsilon"])), (None, 20))

    def test_wrong_input_is_rejected_with_what_is_accepted(self):
        (self.folder / "cut.onnx").write_bytes(b"\x08\x08\x3a\xff")
        before = (self.folder / "sites/s0.csv").read_bytes()
        for words, says in (
                (("gml",), "accepted: summary, crosstab, glm"),
                (("glm",), "--formula is required"),
                (("glm", "--formula", "died ~ age +"), "at character 13"),
                (("glm", "--formula", "died ~ agee"), "s0: .*agee"),
                (("glm", "--formula", "died ~ arm"), "s0: .*arm"),
                (("glm", "--formula", "died ~ arm", "--levels", "arm=a,c"), "s0: .*b"),
                (("glm", "--formula", "died ~ age", "--family", "gamma"), "gaussian, binomial"),
                (("glm", "--formula", "died ~ age", "--trees", 3), "--trees is not an option"),
                (("glm", "--formula", "died ~ age", "--csv", "sites/s0.csv"), "is an input"),
                (("glm", "--formula", "died ~ age", "--json", "none/a.json"), "--json: "),
                (("glm", "--formula", "died ~ age", "--data", "sites/s0.csv"), "named s0"),
                (("cut.onnx",), "cut.onnx: "),
                (("cut.onnx", "--family", "binomial"), "fixed when it is built")):
            with self.subTest(words):
                self.assertRegex(self.rejected(*words), says)
        self.assertEqual((self.folder / "sites/s0.csv").read_bytes(), before)


class Review(Patients):
    def build(self, *words):
        self.call("program", "build", *words, "-o", "study.onnx")
        return (self.folder / "study.onnx").read_bytes()

    def show(self, *words, status=0):
        return self.call("program", "show", "study.onnx", *words, status=status).stdout

    def test_a_file_runs_like_its_name_and_sends_no_more_than_show_says(self):
        file = self.build(*LOGISTIC, "died ~ age")
        self.assertEqual(self.build(*LOGISTIC, "died ~ age"), file)
        text = self.show("--data", "sites/s0.csv")
        for part in (hashlib.blake2b(file, digest_size=32).hexdigest(), "hessian 2×2",
                     "age, died (100 complete rows)", "nothing per row", "not prove anonymity"):
            self.assertIn(part, text)
        rounds, numbers = re.search(r"at most (\d+) rounds and (\d+) numbers", text).groups()
        found = self.fit("study.onnx")
        self.assertEqual(found, self.fit(*LOGISTIC, "died ~ age"))
        self.assertLessEqual(found["messages_per_site"], int(rounds))
        self.assertLessEqual(found["numbers_per_site"], int(numbers))

    def test_show_does_not_repeat_metadata_that_was_edited(self):
        file = self.build(*LOGISTIC, "died ~ age")
        (self.folder / "study.onnx").write_bytes(file.replace(b"died ~ age", b"died ~ arm"))
        self.assertIn("NOT what this release builds", self.show())
        self.assertIn("reads   age, died", self.show())

    def test_the_policy_is_checked_by_show_and_by_run(self):
        self.build(*LOGISTIC, "died ~ age")
        for policy, says in (("columns: [age]", "the column died"), ("budget: 10", "budget"),
                             ("parameters_per_row: 0.01", "too few rows")):
            (self.folder / "policy.yaml").write_text(policy)
            self.assertIn(says, self.show("--data", "sites", "--policy", "policy.yaml", status=1))
            self.assertIn(says, self.rejected("study.onnx", "--policy", "policy.yaml", status=1))

    def test_a_fine_time_grid_passes_by_merging(self):
        self.build(*CURVES, "1:36:1")
        self.assertIn("allows it", self.show("--data", "sites"))
        self.assertEqual(len(self.fit("study.onnx")["survival"]), 36)


class Guide(ProgramCase):
    def test_the_commands_of_the_guide_run(self):
        guide = (SOURCE / "docs/guides/statistics.md").read_text(encoding="utf-8")
        script = "".join(re.findall("run: statistics -->\n```sh\n(.*?)```", guide, re.S))
        self.assertGreater(script.count("starling program"), 8)
        done = subprocess.run(["bash", "-ec", f'starling() {{ "$0" "$@"; }}\n{script}',
                               self.starling], cwd=self.folder, check=False, capture_output=True,
                              text=True, timeout=300)
        self.assertEqual(done.returncode, 0, done.stderr)
        for block in re.findall("output: statistics -->\n```text\n(.*?)```", guide, re.S):
            self.assertIn(block, done.stdout)

    def test_the_trial_of_the_guide_for_sites_runs(self):
        guide = (SOURCE / "docs/guides/program-sites.md").read_text(encoding="utf-8")
        script = re.search("run: trial -->\n```sh\n(.*?)```", guide, re.S)[1]
        (self.folder / "examples").symlink_to(SOURCE / "examples")
        done = subprocess.run(["bash", "-ec", f'starling() {{ "$0" "$@"; }}\n{script}',
                               self.starling], cwd=self.folder, check=True, capture_output=True,
                              text=True, timeout=300)
        self.assertRegex(done.stdout, r"(?m)^weight +-?\d")


if __name__ == "__main__":
    main()
