#!/usr/bin/env python3
"""A figure is of rows that the model has not seen, or says that it may not be.

Usage: held_out_test.py STARLING
"""
import json
import math
import random

import consortium

TWO = ("north", "south")
LABEL = "may include trained rows"
MEMORISE = ("--set=model.layers=[auto,64,auto]", "--set=rounds.max=40",
            "--set=strategy.local_steps=50", "--set=strategy.learning_rate=0.1")
# Of 80 rows, a guess has an accuracy and an AUC with a deviation of at most 0.065.
CHANCE_MAX = 0.7


def random_labels(site, rows):
    draw = random.Random(site)
    return "".join(f"x{i}," for i in range(30)) + "heart\n" + "".join(
        "".join(f"{draw.gauss(0, 1):.3f}," for _ in range(30)) + draw.choice(["ill\n", "well\n"])
        for _ in range(rows))


def patients(site, rows):
    """Logistic regression, the true model, has an AUC of 0.933 on 2,000 rows of `new`."""
    draw, lines = random.Random(site), ["age,ward,sugar,heart"]
    for _ in range(rows):
        age, ward, sugar = draw.gauss(55, 14), draw.choice("abc"), draw.gauss(5.3, 0.9)
        risk = 0.15 * (age - 55) + 3 * (sugar - 5.3) + 2 * "abc".index(ward) - 2
        is_ill = draw.random() < 1 / (1 + math.exp(-risk))
        lines.append(f"{age:.0f},{ward},{sugar:.2f},{'ill' if is_ill else 'well'}")
    return "\n".join(lines) + "\n"


class Tables(consortium.Consortium):
    def deal(self, table, rows):
        for site in TWO:
            (self.folder / f"{site}.csv").write_text(table(site, rows))

    def start_sites(self, sites=TWO, more=(), **policy):
        self.found(sites)
        for site in sites:
            self.grant(site, {}, {"path": f"../{site}.csv", "factors": {}}, more, **policy)

    def append(self, site, text):
        with open(self.folder / f"{site}.csv", "a") as file:
            file.write(text)

    def result(self, run):
        """Returns the figures, the notes as one text, and the sites whose figures are labelled."""
        found = self.verified(run)
        details = json.loads((self.folder / run / "run.json").read_text())["federation"]
        labelled = details["sites_with_trained_rows"]
        for shown in (self.lab("fetch", run, run), self.lab("compare", run, run),
                      (self.folder / run / "report.html").read_text()):
            self.assertEqual(LABEL in shown, bool(labelled), shown)
        return found["figures"], "\n".join(found["notes"]), labelled

    def extend(self, run, *flags):
        return self.lab("extend", run, "--rounds=2", *flags).strip()


class SplitByPosition(Tables):
    def train(self, *flags):
        self.verified(run := self.submit_stored(*flags))
        return run

    def test_random_labels_score_as_chance_or_are_labelled(self):
        self.deal(random_labels, 200)
        self.start_sites()
        run = self.train(*MEMORISE)
        trained = self.result(run)[0]
        for model in run, f"{run}/model.safetensors":
            figures, _, labelled = self.result(self.submit("--data=patients", file=model))
            self.assertEqual((figures["examples"], labelled), (80, []))
            self.assertAlmostEqual(figures["accuracy"], trained["accuracy"])
            self.assertLess(figures["auc"], CHANCE_MAX)
        self.assertEqual(self.result(same := self.extend(run))[2], [])
        self.assertEqual(self.result(self.submit(file=same))[2], [])
        self.assertEqual(self.result(self.submit("--set=privacy.epsilon=5", file=run))[2], [*TWO])
        self.deal(random_labels, 205)
        figures, _, labelled = self.result(self.submit(file=run))
        self.assertEqual((figures["examples"], labelled), (90, []))
        self.assertLess(figures["auc"], CHANCE_MAX)
        self.assertEqual(self.result(longer := self.extend(run))[2], [*TWO])
        self.assertEqual(self.result(self.submit(file=longer))[2], [*TWO])
        self.assertEqual(self.result(self.extend(longer))[2], [*TWO])
        self.append("north", random_labels("north", 200).partition("\n")[2])
        (self.folder / "south.csv").write_text(random_labels("south", 190))
        figures, notes, labelled = self.result(self.submit(file=run))
        self.assertEqual((figures["examples"], labelled), (40 + 190, ["south"]))
        self.assertIn("south: it cannot tell the rows", notes)

    def test_a_site_without_the_training_scores_all_rows_and_says_so(self):
        self.deal(patients, 200)
        (self.folder / "west.csv").write_text(patients("west", 100))
        self.call("keygen", "--checkpoint", "-o", "files.key")
        self.start_sites(consortium.THREE, {"compliance": {"encrypt": True, "key": "../files.key"}})
        figures, notes, labelled = self.result(self.submit(file=self.train("--sites=north,south")))
        self.assertEqual((figures["examples"], labelled), (180, ["west"]))
        self.assertIn("west: it has no record of this model's training", notes)

    def test_the_cohort_is_inherited_or_the_difference_is_said(self):
        self.deal(patients, 400)
        self.start_sites()
        run = self.train("--where=age >= 60")
        held_out = self.result(run)[0]["examples"]
        for later in self.submit(file=run[:8]), self.submit(file=f"./{run}"), self.extend(run):
            figures, notes, labelled = self.result(later)
            self.assertEqual((figures["examples"], labelled), (held_out, []))
            self.assertNotIn("data.where", notes)
        young = sum(float(line.partition(",")[0]) < 60 for site in TWO
                    for line in patients(site, 400).splitlines()[1:])
        figures, notes, labelled = self.result(self.submit("--where=age > 0", file=run))
        self.assertEqual((figures["examples"], labelled), (held_out + young, []))
        self.assertIn("north: data.where selects other rows than in the model's training", notes)
        self.assertIn("data.where selects other rows", self.result(
            self.submit_stored(f"--start-from={run}"))[1])

    def test_a_new_category_is_named_with_its_site_and_column(self):
        self.deal(patients, 200)
        self.start_sites()
        run = self.train()
        self.append("south", "70,secret,5.0,well\n" * 20)
        notes = self.result(self.submit(file=run))[1]
        self.assertRegex(notes, r"south: a column has a category .* \(ward\)")
        self.assertNotRegex(notes, "north: a column|secret")
        reason = self.ends(self.extend(run), "failed")["reason"]
        self.assertRegex(reason, r"^south: a column has a category .* \(ward\)")
        self.assertNotRegex(reason, "north|secret")


class TypedSchema(Tables):
    """The defaults, from a file that names only the table and the label."""

    def setUp(self):
        super().setUp()
        (self.folder / "swarm.yaml").write_text("data: {name: patients, label: heart}\n")

    def test_uneven_sites_in_three_dialects_train_a_good_model(self):
        rare = "70,secret,5.0,well\n" * 8
        (self.folder / "north.csv").write_text(patients("north", 2000) + rare)
        (self.folder / "south.csv").write_text(
            patients("south", 400).replace(",", ";").replace(".", ","), encoding="utf-16")
        (self.folder / "west.csv").write_text("".join(
            "\t".join(reversed(line.upper().split(","))) + "\r\n"
            for line in patients("west", 40).splitlines()))
        (self.folder / "new.csv").write_text(patients("new", 2000))
        (self.folder / "local.yaml").write_text(
            "data: {path: tables/patients.csv, label: heart}\n")
        self.start_sites(consortium.THREE, smallest_cell=10)
        for file in "swarm.yaml", "local.yaml":
            self.assertEqual(self.verified(run := self.submit(file=file))["result_signers"],
                             list(consortium.THREE))
            model = (self.folder / run / "model.safetensors").read_bytes()
            self.assertEqual((b"table_schema" in model, b"secret" in model), (True, False))
            judged = json.loads(self.call("evaluate", run, "new.csv", "--json"))
            self.assertGreater(judged["held_out"]["auc"], 0.92)
        figures, _, labelled = self.result(self.submit(file=run))
        self.assertEqual((figures["examples"], labelled), (self.result(run)[0]["examples"], []))
        self.assertGreater(figures["auc"], 0.85)

    def test_random_labels_score_as_chance_whatever_happens_to_the_table(self):
        self.deal(random_labels, 300)
        self.start_sites()
        run = self.submit("--set=model.kind=mlp", "--set=strategy.kind=sgd", *MEMORISE,
                          "--set=data.validation_fraction=0")
        self.verified(run)
        for site in TWO:
            head, *rows = random_labels(site, 320).splitlines(True)
            (self.folder / f"{site}.csv").write_text("".join([head, *reversed(rows[10:])]))
        self.verified(longer := self.extend(run))
        for later in self.submit(file=run), longer, self.submit(file=longer):
            figures, notes, labelled = self.result(later)
            self.assertEqual(labelled, [], notes)
            self.assertLess(figures["accuracy"], CHANCE_MAX)
            self.assertLess(figures["examples"], 200)

    def test_the_cohort_is_inherited_and_a_new_category_is_named(self):
        self.deal(patients, 400)
        self.start_sites()
        held_out = self.result(run := self.submit("--where=age >= 60"))[0]["examples"]
        self.assertEqual(self.result(self.submit(file=run))[0]["examples"], held_out)
        figures, notes, labelled = self.result(self.submit("--where=age > 0", file=run))
        self.assertEqual((figures["examples"] > held_out, labelled), (True, []))
        self.assertIn("data.where selects other rows", notes)
        self.append("south", "".join(f"{60 + i},secret,5.0,well\n" for i in range(20)))
        for later in self.submit(file=run), self.extend(run):
            figures, notes, labelled = self.result(later)
            self.assertRegex(notes, r"south: a column has a category .* \(ward\)")
            self.assertNotRegex(notes, r"north: .*\(ward\)|secret|data.where")
            self.assertEqual((figures["examples"] <= held_out + 20, labelled), (True, []))

    def test_a_small_site_may_come_first_and_may_hold_out_nothing(self):
        for site, rows in ("north", 12), ("south", 1500), ("west", 300):
            (self.folder / f"{site}.csv").write_text(patients(site, rows))
        (self.folder / "new.csv").write_text(patients("new", 2000))
        self.start_sites(consortium.THREE)
        for seed in range(3):
            self.verified(run := self.submit(f"--set=swarm.seed={seed}"))
            judged = json.loads(self.call("evaluate", run, "new.csv", "--json"))
            self.assertGreater(judged["held_out"]["auc"], 0.92)
            figures, notes, labelled = self.result(self.submit(file=run))
            self.assertEqual((figures["auc"] > 0.85, labelled), (True, []))
            self.assertIn("north: its figures are withheld", notes)

    def test_a_schema_keeps_to_the_permitted_columns(self):
        self.deal(patients, 400)
        self.start_sites()
        self.verified(wide := self.submit("--where=age > 30"))
        self.ends(self.submit(f"--start-from={wide}"), "denied", "trained where age > 30")
        for site in TWO:
            self.grant(site, {}, {"path": f"../{site}.csv", "factors": {},
                                  "columns": ["age", "sugar", "heart"]})
        inputs = "--set=data.columns=[age,sugar]"
        self.verified(run := self.submit(inputs))
        self.assertNotIn(b"ward", (self.folder / run / "model.safetensors").read_bytes())
        self.assertEqual(self.result(self.submit(file=run))[2], [])
        self.assertEqual(self.result(self.submit("--set=privacy.epsilon=5", file=run))[2], [*TWO])
        for flags, file in (([inputs, "--set=data.group=ward"], "swarm.yaml"), ([], wide),
                            ([inputs, f"--start-from={wide}"], "swarm.yaml")):
            self.ends(self.submit(*flags, file=file), "denied", "'ward' may not be used")

    def test_another_unit_factor_moves_rows_and_is_labelled(self):
        self.deal(patients, 400)
        self.start_sites()
        self.verified(run := self.submit())
        self.grant("south", {}, {"path": "../south.csv", "factors": {"sugar": 1.01}})
        for later in self.submit(file=run), self.extend(run):
            self.assertEqual(self.result(later)[2], ["south"])

    def test_a_stopped_run_resumes_with_its_schema(self):
        self.deal(patients, 400)
        self.start_sites()
        run = self.submit("--set=rounds.max=1500", "--set=rounds.patience=0",
                          "--set=checkpoint.every=1")
        self.reaches(run, 2)
        self.lab("stop", run)
        self.ends(run, "stopped")
        self.append("south", "".join(f"{60 + i},d,5.0,well\n" for i in range(20)))
        self.lab("resume", run)
        figures, notes, labelled = self.result(run)
        self.assertEqual((figures["rounds"], labelled), (1500, []))
        self.assertNotIn("begun again", notes)
        self.assertNotIn(b"ward=d", (self.folder / run / "model.safetensors").read_bytes())
        self.assertEqual(self.result(self.extend(run))[2], [])


if __name__ == "__main__":
    consortium.main()
