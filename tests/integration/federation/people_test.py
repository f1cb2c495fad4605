#!/usr/bin/env python3
"""Nothing about a person leaves a federation that is set up as in the guide.

Usage: people_test.py STARLING
"""
import csv
import json
import random
import re
import struct

import consortium
from consortium import PYTHON, ROOT, THREE, until

GUIDE = (ROOT / "docs/guides/federation.md").read_text()
SITE_FILE, SWARM_FILE = re.findall("```yaml\n(.*?)```", GUIDE, re.S)[:2]
HEADER = ["name", "mrn", "visit", "age", "pressure", "sugar", "diagnosis", "heart"]
GIVEN = "Alma Boris Carla Dmitri Edith Farid Greta Hugo Irene Jonas Karin Lamar".split()
RISKS = {"I10": 1, "E11.9": 0.5, "J45": -0.5, "Z00.0": -1}
SCIKIT_LEARN = """
import pandas as pd
from sklearn import linear_model, pipeline, preprocessing
def read(*names):
    table = pd.concat([pd.read_csv(name) for name in names]).drop(columns=["name", "mrn"])
    return pd.get_dummies(table.drop(columns="heart")), table.heart
model = pipeline.make_pipeline(preprocessing.StandardScaler(), linear_model.LogisticRegression())
model.fit(*read("north/patients.csv", "south/patients.csv", "west/patients.csv"))
print(model.score(*read("new.csv")))
"""


def visits(draw, people):
    """Eight rows for each person."""
    rows = []
    for number in draw.sample(range(10**8, 10**9), people):
        name = f"{draw.choice(GIVEN)} Q{''.join(draw.choices('abcdefghiklmnoprstuvw', k=9))}"
        age, diagnosis = draw.randrange(40, 80), draw.choice(list(RISKS))
        for visit in range(1, 9):
            pressure, sugar = draw.gauss(130, 15), draw.gauss(5.5, 1)
            risk = (age - 60) / 15 + (pressure - 130) / 10 + sugar - 5.5 + RISKS[diagnosis]
            rows.append([name, number, visit, age, round(pressure), round(sugar, 1), diagnosis,
                         "ill" if risk + draw.gauss(0, 1) > 0 else "well"])
    return rows


class People(consortium.Consortium):
    def write_table(self, path, rows):
        with open(self.folder / path, "w", newline="") as file:
            csv.writer(file).writerows([HEADER, *rows])

    def configure(self, name, edit=("", "")):
        if name not in self.tables:
            self.tables[name] = visits(self.draw, 150)
        if not (self.folder / name / "patients.csv").exists():
            self.write_table(f"{name}/patients.csv", self.tables[name])
        (self.folder / "next.yaml").write_text(SITE_FILE.replace(*edit))
        (self.folder / "next.yaml").replace(self.folder / name / "site.yaml")

    def reconfigure(self, name, *edit):
        self.configure(name, edit)
        until(lambda: self.record(name, "policy")[-1]["content"] == SITE_FILE.replace(*edit))

    def setUp(self):
        super().setUp()
        self.draw, self.tables = random.Random(1), {}
        (self.folder / "swarm.yaml").write_text(SWARM_FILE)

    def program(self, *words, **options):
        return self.call("program", *words, "--data=patients", "--as=lab", **options)

    def assert_nobody_has_left(self):
        secrets = []
        for name, number in {tuple(row[:2]) for rows in self.tables.values() for row in rows}:
            secrets += [name.split()[1].encode(), name.split()[1].lower().encode(),
                        str(number).encode(), struct.pack("<d", number), struct.pack("<q", number)]

        def found_in(path):
            content = path.read_bytes()
            return [one for one in secrets if one in content]

        self.assertEqual(len(found_in(self.folder / "north/patients.csv")), 2 * 150)
        self.kill("hub")  # its journal stays
        files = [path for start in ("hub", "hub.log", "lab", "out")
                 for path in (self.folder / start, *(self.folder / start).rglob("*"))
                 if path.is_file()]
        self.assertIn(self.folder / "hub/federation.sqlite", files)
        for path in files:
            self.assertEqual(found_in(path), [], path)

    def test_a_table_with_names_is_learned_and_analysed_and_no_name_leaves(self):
        self.found()
        self.assertRegex(self.call("site", "check", "north"),
                         "people patients +ok +no plan may use name, mrn, .* says whose")
        self.lab("submit", "swarm.yaml", "--wait", "--report=out/model")
        self.call("verify", "out/model")
        self.lab("submit", "out/model", "--data=patients", "--report=out/evaluation")
        self.program("run", "summary", "--columns=age,pressure", "--report=out/summary")
        summary = json.loads((self.folder / "out/summary/results.json").read_text())["summary"]
        ages = [row[3] for rows in self.tables.values() for row in rows]
        self.assertAlmostEqual(summary[0]["mean"], sum(ages) / len(ages))
        self.program("run", "glm", "--formula=pressure ~ age + sugar", "--cluster=mrn",
                     "--report=out/glm")
        self.assertIn("non_identifying", self.program("run", "summary", "--columns=mrn", status=1))
        for flag in "--set=data.label=name", "--set=data.columns=[2, age]", "--where=mrn > 5":
            self.ends(self.submit(flag), "denied", "non_identifying")
        self.ends(self.submit_stored(), "denied", "non_identifying")
        exchange = self.record("south", "exchange")[0]
        self.assertRegex(" ".join(exchange["sent"]), "profile.*update.*held-out")
        self.assert_nobody_has_left()

        self.write_table("new.csv", new := visits(self.draw, 400))
        predicted = self.call("predict", "out/model", "new.csv").splitlines()[1:]
        right = sum(one[0] == row[-1] for one, row in zip(csv.reader(predicted), new, strict=True))
        reference = float(self.run_program(PYTHON, "-c", SCIKIT_LEARN))
        # An accuracy on 3,200 rows has a standard error of 0.006.
        self.assertGreater(reference, 0.8)
        self.assertAlmostEqual(right / len(new), reference, delta=0.02)

    def test_thresholds_count_people_and_sites_with_rows(self):
        for name in THREE:
            self.tables[name] = visits(self.draw, 40)
        for row in self.tables["north"][:80]:
            row[3] = 95  # ten people, and nobody elsewhere
        for name in THREE:
            for row in self.tables[name][-16:]:
                row[3] = 20  # two people at each site
        self.found()
        summary = "run", "summary", "--columns=pressure"
        said = self.program(*summary, "--where=age < 30", status=1)
        self.assertNotRegex(said, r"\b33 rows")
        self.assertIn("fewer than 33 rows",
                      "".join(log.read_text() for log in self.folder.glob("*/runs/*/log")))
        for masks in (), ("--set=secure_aggregation.enabled=true",):
            self.assertIn("fewer sites have contributed",
                          self.program(*summary, "--where=age > 90", *masks, status=1))
        self.assertEqual(self.record("north", "release"), [])
        self.assertIn("pressure", self.program(*summary, "--where=age > 60"))
        for name in THREE:
            self.reconfigure(name, ".csv", ".csv, non_identifying: [mrn], person: name")
        self.assertIn("mrn", self.program("run", "summary", "--columns=mrn"))
        (self.folder / "check.yaml").write_text("data: {variables: {mrn: number}}")
        self.program("check", "check.yaml")
        self.verified(self.submit("--set=rounds.max=2"))

    def test_a_column_with_values_at_one_site_has_no_summary(self):
        for name in THREE:
            self.tables[name] = visits(self.draw, 40)
        for row in self.tables["south"] + self.tables["west"]:
            row[5] = ""
        for row in self.tables["west"]:
            row[4] = ""
        self.found()
        for masks in (), ("--set=secure_aggregation.enabled=true",):
            self.assertIn("fewer sites have contributed",
                          self.program("run", "summary", "--columns=age,sugar", *masks, status=1))
        self.assertEqual(self.record("north", "release"), [])
        self.assertIn("pressure", self.program("run", "summary", "--columns=age,pressure"))

    def test_held_out_figures_of_few_people_do_not_leave_a_site(self):
        self.found()
        for name in THREE:
            self.reconfigure(name, "  approve:", "  smallest_cell: 35\n  approve:")
        # That is 273 rows. A site holds out some 120, of 15 people, and all three together have
        # enough: there would be a curve if the first site got the others' figures.
        run = self.submit("--set=rounds.max=2", "--set=data.test_fraction=0.1",
                          "--set=data.validation_fraction=0.1")
        found = self.verified(run)
        self.assertEqual((self.state(run)["curve"], list(found["figures"])), ([], ["rounds"]))
        for name in THREE:
            scores = self.record(name, "release")[0]["result"]["scores"]
            self.assertEqual((scores["totals"], scores["class_rows"]), ([], []))

    def test_an_approval_is_for_what_pending_has_shown(self):
        self.found(["north", "south"])
        self.reconfigure("south", "automatic", "manual")
        run = self.submit("--set=rounds.max=2")
        until(lambda: "EVERY column: visit" in self.call("site", "pending", "south"))
        table = self.folder / "south/patients.csv"
        table.write_text(table.read_text().replace("sugar", "viral_load", 1))
        self.call("site", "approve", "south", run)
        said = until(lambda: "viral_load" in (text := self.call("site", "pending", "south"))
                     and text)
        self.assertEqual([one["by"] for one in self.record("south", "revocation")], ["the site"])
        # Another steward may have seen only the first text.
        self.assertIn("has changed since", self.call("site", "approve", "south", run, status=1))
        self.assertEqual(self.record("south", "access"), [])
        self.call("site", "approve", "south", re.search(r"use the id (\w+)", said)[1])
        access = until(lambda: self.record("south", "access"))[0]
        self.assertIn("viral_load", access["disclosure"])

    def test_a_check_and_the_header_wait_for_the_steward(self):
        self.found(["north", "south"])
        self.reconfigure("south", "automatic", "manual")
        (self.folder / "check.yaml").write_text("data: {variables: {age: {range: [0, 50]}}}")
        self.start("check", self.starling, "program", "check", "check.yaml", "--data=patients",
                   "--as=lab")
        run = self.logged("check", r"run (\w+): waiting: south: awaits approval")[1]
        self.assertRegex(self.call("site", "pending", "south"),
                         "(?s)reads the columns age.*at least 33 rows differ")
        self.assertEqual(self.record("south", "access"), [])
        self.approve(run, "south")
        self.processes["check"].wait()
        said = (self.folder / "check.log").read_text()
        self.assertEqual(re.findall(r"^(\w+) +age .*outside", said, re.M), ["north", "south"])

        self.reconfigure("north", "automatic", "manual")
        run = self.submit("--set=data.label=hiv")
        until(lambda: self.state(run)["reason"] == "north, south: awaits approval")
        self.assertRegex(self.call("site", "pending", "south"),
                         "(?s)EVERY column: visit, age,.*identify people: name, mrn.*DENIES.*'hiv'")
        self.approve(run, "south")
        self.ends(run, "denied", "south: the table lacks a column")


if __name__ == "__main__":
    consortium.main()
