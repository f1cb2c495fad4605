#!/usr/bin/env python3
"""Sites that differ in names, codes, units and size give the results of one clean table.

Usage: different_sites_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import random
import shutil
import statistics

from program_case import ProgramCase, column, main

VARIABLES = {"age": {"type": "integer", "range": [18, 110]}, "sex": {"levels": ["F", "M"]},
             "weight": {"unit": "kg", "range": [30, 150]}, "seen": "date", "died": "binary"}
MAPPING = """variables:
  age: {column: Alter, missing: [-9]}
  sex: {values: {w: F}}
  weight: {factor: 0.5, unit: kg}
  seen: {date: dmy}
  died: {values: {1: 1, 2: 0}}
"""
MODEL = {"program": "glm", "family": "binomial", "formula": "died ~ age + sex + weight"}


def patients(count, seed):
    draw = random.Random(seed)
    return [{"age": "" if i % 9 == 0 else draw.randrange(30, 90), "sex": draw.choice("FM"),
             "weight": draw.randrange(100, 240) / 2, "stage": i % 3 + 1,
             "seen": f"{draw.randrange(2001, 2020)}-03-{draw.randrange(10, 29)}",
             "died": draw.randrange(2)} for i in range(count)]


def in_own_terms(row):
    return {"Alter": row["age"] or -9, "sex": {"F": "w", "M": "m"}[row["sex"]],
            "weight": row["weight"] * 2, "stage": row["stage"],
            "seen": ".".join(row["seen"].split("-")[::-1]), "died": 2 - row["died"]}


class Case(ProgramCase):
    def write(self, name, content):
        text = content if isinstance(content, str) else json.dumps(content)
        (self.folder / name).write_text(text)

    def study(self, analyses, *flags, status=0, **keys):
        self.write("study.yaml", {**keys, "analyses": analyses})
        return self.fit("study.yaml", *flags, status=status)["analyses"]


class Mappings(Case):
    def setUp(self):
        super().setUp()
        north, self.south = patients(300, 1), patients(170, 2)
        for folder in "sites", "clean":
            self.write_table(f"{folder}/north.csv", north)
        self.write_table("clean/south.csv", self.south)
        self.write_table("sites/south.csv", [*map(in_own_terms, self.south)], delimiter=";")
        self.write("study.yaml", {"variables": VARIABLES, "analyses": {"model": MODEL}})

    def test_a_check_lists_every_mismatch_and_a_run_stops_at_them(self):
        said = self.call("program", "check", "study.yaml", "--data", "sites", status=1).stdout
        for text in ("north: fits", "south: DOES NOT FIT", "'age': the table has no such column",
                     "none of F, M: 'w'", "outside 30 to 150", "no date", "neither 0 nor 1: '2'",
                     'sex: {values: {w: "?"}}', "perhaps: stage, Alter",
                     'died: {values: {"1": "?", "2": "?"}}'):
            self.assertIn(text, said)
        self.assertIn("does not fit", self.call("program", "run", "study.yaml", "--data", "sites",
                                                status=2).stderr)
        self.write("sites/south.mapping.yaml", said[said.index("variables:"):])
        self.assertIn("mapping.yaml:2 has a mistake: variables.age: replace the ?", self.call(
            "program", "check", "study.yaml", "--data", "sites", status=2).stderr)

    def test_one_mapping_serves_statistics_and_their_predictions(self):
        self.write("sites/south.mapping.yaml", MAPPING)
        self.call("program", "check", "study.yaml", "--data", "sites")
        found = []
        for folder in "clean", "sites":
            self.call("program", "run", "study.yaml", "--data", folder, "--report", "out")
            self.call("verify", "out")
            found.append([(self.folder / "out/model.coefficients.csv").read_text(), *(
                self.call(verb, "out/model.results.json", f"{folder}/south.csv").stdout
                for verb in ("predict", "evaluate"))])
        self.assertEqual(*found)

    def test_it_serves_a_training_with_derived_dates_and_its_checkpoint(self):
        self.write("sites/south.mapping.yaml", MAPPING)
        found = []
        for folder in "clean", "sites":
            self.write("swarm.yaml", {
                "swarm": {"nodes": 2}, "rounds": {"max": 4}, "model": {"layers": ["auto", "auto"]},
                "strategy": {"t_max": 4},
                "data": {"kind": "csv", "path": folder, "label": "died", "variables": VARIABLES,
                         "derive": {"year": "year(date(seen))"}, "columns": ["-seen"]}})
            words = "run", "swarm.yaml", "--virtual-time", "--report", f"{folder}.out"
            if folder == "sites":
                self.call(*words, "--set=rounds.max=2", "--set=checkpoint.path=state",
                          "--set=checkpoint.every=1")
                words += "--resume", "state"
            self.call(*words)
            self.assertIn(b"year(date(seen))",
                          (self.folder / f"{folder}.out/model.safetensors").read_bytes())
            found.append([self.call(verb, f"{folder}.out", f"{folder}/south.csv").stdout
                          .replace(folder, "") for verb in ("predict", "evaluate")])
        self.assertEqual(*found)
        (self.folder / "sites/south.mapping.yaml").unlink()
        self.assertIn("data.variables", self.call("run", "swarm.yaml", status=2).stderr)

    def test_an_undeclared_missing_code_stops_a_program_but_not_its_checkpoint(self):
        self.folder /= "stored"
        shutil.copytree(pathlib.Path(__file__).parent / "reader_samples/0.5.0/missing_code",
                        self.folder)
        self.assertIn("--missing age=CODE", self.call("run", "swarm.yaml", status=2).stderr)
        self.call("run", "swarm.yaml", "--resume", "state", "--report", "out")
        self.assertTrue((self.folder / "out/results.json").exists())

    def test_declared_missing_codes_count_before_a_factor_and_in_predictions(self):
        self.write_table("one/a.csv", [{"x": 999 if i < 10 else 500 + i, "y": i % 2}
                                       for i in range(90)])
        self.write("one/A.csv.mapping.yml", "variables: {x: {factor: 0.1}}")
        declared = {"x": {"range": [30, 120], "missing": [999]}, "y": "binary"}
        self.write("study.yaml", {"variables": declared, "analyses": {
            "mean": {"program": "summary", "columns": ["x"], "by": "y"},
            "model": {"program": "glm", "formula": "y ~ x"}}})
        self.call("program", "run", "study.yaml", "--data", "one", "--report", "fit")
        found = json.loads((self.folder / "fit/mean.results.json").read_text())["summary"]
        self.assertEqual([(row["count"], round(row["mean"], 9)) for row in found],
                         [(40, 54.9), (40, 55)])
        self.write("swarm.yaml", {
            "swarm": {"nodes": 2}, "rounds": {"max": 2}, "model": {"layers": ["auto", "auto"]},
            "data": {"kind": "csv", "path": "one/a.csv", "label": "y", "variables": declared}})
        self.call("run", "swarm.yaml", "--virtual-time", "--report", "net")
        self.write("new.csv", "id,x\na,999\nb,\nc,500\n")
        for model, is_mapped in ((["net"], True), (["net", "--site=common"], False),
                                 (["fit/model.results.json"], False)):
            said = self.call("predict", *model, "new.csv")
            self.assertEqual(*said.stdout.splitlines()[1:3])
            self.assertEqual("outside 30 to 120" not in said.stderr, is_mapped, model)

    def test_a_site_that_lacks_a_variable_gives_the_others(self):
        self.write("sites/south.mapping.yaml", MAPPING.replace("{factor: 0.5, unit: kg}", "absent"))
        found = self.study({"means": {"program": "summary", "columns": ["age", "weight"]},
                            "model": MODEL}, variables=VARIABLES, sit_out=True)
        self.assertEqual(column(found["means"]["summary"], "missing"), [53, 170])
        self.assertEqual(found["means"]["site_names"], "north, south")
        self.assertEqual(found["model"]["sites_sitting_out"], "south")

    def test_codes_that_may_differ_warn_without_a_dictionary(self):
        self.write_table("clean/south.csv",
                         [{**row, "died": 2 - row["died"]} for row in self.south])
        said = self.call("program", "run", "glm", "--formula", "weight ~ died", "--data", "clean")
        self.assertIn("declare its levels", said.stderr)

    def test_predict_remembers_unit_factors(self):
        factor = "--set", "data.columns=[weight: 0.5]"
        self.call("program", "run", "glm", "--formula", "age ~ weight", "--data", "clean", *factor,
                  "--json", "out.json")
        self.assertEqual(*(self.call("predict", "out.json", "clean/south.csv", *flags).stdout
                           for flags in ((), factor)))

    def test_a_network_takes_a_table_for_images_only_with_a_shape(self):
        draw = random.Random(1)
        self.write_table("t.csv", [{**{f"x{j}": draw.random() for j in range(16)}, "label": i % 2}
                                   for i in range(60)])
        self.write("swarm.yaml", "swarm: {nodes: 2}\nrounds: {max: 1}\n"
                   "data: {kind: csv, path: t.csv}\n"
                   "model: {kind: network, stack: [conv 2 3, relu, dense auto]}")
        self.assertIn("data.shape", self.call("run", "swarm.yaml", status=2).stderr)
        self.call("run", "swarm.yaml", "--set", "data.shape=[2, 8]")


class SmallSites(Case):
    """Two of the small site's patients have stage 4."""
    STAGES = {"levels": {"stage": [1, 2, 3, 4], "sex": ["F", "M"], "died": [0, 1]}}
    ANALYSES = {"weights": {"program": "summary", "columns": ["weight"]},
                "table": {"program": "summary", "columns": ["stage"], "by": "sex"},
                "test": {"program": "crosstab", "columns": ["stage", "died"]},
                "model": {"program": "glm", "family": "binomial", "formula": "died ~ stage"}}

    def setUp(self):
        super().setUp()
        self.rows = {"north": patients(600, 1), "south": patients(350, 2), "west": patients(60, 3)}
        for name, rows in self.rows.items():
            for row in rows[:2] if name == "west" else rows[::5]:
                row["stage"] = 4
            self.write_table(f"sites/{name}.csv", rows)

    def test_one_stopped_analysis_keeps_the_others(self):
        found = self.study(self.ANALYSES, status=1, **self.STAGES)
        self.assertIn("the policy of west has stopped it", found["model"]["failure"])
        self.assertNotIn("coefficients", found["model"])
        self.assertEqual(found["weights"]["rows"], 1010)

    def test_a_site_sits_out_only_what_it_would_stop_or_blank(self):
        found = self.study(self.ANALYSES, sit_out=True, **self.STAGES)
        (self.folder / "sites/west.csv").unlink()
        without = self.study(self.ANALYSES, **self.STAGES)
        self.assertEqual(found["weights"]["site_names"], "north, south, west")
        for name, table in ("table", "table_one"), ("test", "counts"), ("model", "coefficients"):
            self.assertEqual(found[name][table], without[name][table])
            self.assertEqual((found[name]["site_names"], found[name]["sites_sitting_out"]),
                             ("north, south", "west"))

    def test_an_analysis_begins_again_without_a_site_that_meets_a_small_cell_later(self):
        for name, rows in self.rows.items():
            for row in rows[:2] if name == "west" else rows[::5]:
                row["weight"] += 500
            self.write_table(f"sites/{name}.csv", rows)
        words = "kmeans", "--columns", "weight", "--clusters", "2", "--scale"
        found = self.fit(*words, "--sit-out")
        (self.folder / "sites/west.csv").unlink()
        without = self.fit(*words)
        self.assertEqual((found["rows"], found["sites_sitting_out"]), (950, "west"))
        self.assertEqual(found["centres"], without["centres"])

    def test_no_more_than_the_share_sits_out_for_a_table(self):
        found = self.study({"test": self.ANALYSES["test"]}, sit_out=True, sit_out_share=0.05,
                           **self.STAGES)
        self.assertEqual(found["test"]["site_names"], "north, south, west")
        self.assertTrue(found["test"]["withheld"])

    def test_two_filters_of_a_study_cannot_single_out_a_row(self):
        rows = [{"age": 30 + i % 50, "days": i} for i in range(200)]
        rows[20]["days"] = -1
        rows[21:30] = [{"age": 30, "days": -1}] * 9
        self.write_table("one/north.csv", rows)
        means = {"program": "summary", "columns": ["age"]}
        self.write("study.yaml", {"where": "age >= 40", "analyses": {
            "all": means, "followed": {**means, "where": "days >= 0"}}})
        said = self.call("program", "run", "study.yaml", "--data", "one", "--json", "-", status=1)
        found = json.loads(said.stdout)["analyses"]
        self.assertIn("the difference between its filter", said.stderr)
        self.assertNotIn("summary", found["followed"])
        self.assertAlmostEqual(found["all"]["summary"][0]["mean"],
                               statistics.mean(row["age"] for row in rows if row["age"] >= 40))

    def test_the_total_does_not_reveal_a_cell_that_is_alone_in_its_row_and_column(self):
        self.write_table("t.csv", [{"arm": arm, "stage": 1 + (arm == "c")}
                                   for arm in "a" * 20 + "b" * 20 + "c"])
        found = json.loads(self.call(
            "program", "run", "crosstab", "--columns", "arm,stage", "--levels", "arm=a,b,c",
            "--levels", "stage=1,2", "--data", "t.csv", "--json", "-").stdout)
        shown = sum(row[f"stage={stage}"] or 0 for row in found["counts"] for stage in (1, 2))
        self.assertGreaterEqual(found["rows"] - shown, 5)


if __name__ == "__main__":
    main()
