#!/usr/bin/env python3
"""Continuing, comparing and evaluating runs. Usage: experiments_test.py STARLING"""
import csv
import json

import numpy as np

import consortium
from consortium import ROOT, THREE, until

DATA = ROOT / "examples/hospitals/data"
MASKS = "--set=secure_aggregation.enabled=true"


def figures_of(risk, truth):
    said = risk > 0.5
    return {"auc": (np.sign(risk[truth, None] - risk[~truth]).mean() + 1) / 2,
            "precision": truth[said].mean(), "recall": said[truth].mean(),
            "accuracy": (said == truth).mean()}


class Experiments(consortium.Consortium):
    def details(self, run):
        self.verified(run)
        found = json.loads((self.folder / run / "run.json").read_text())
        self.assertEqual(found, self.http(f"runs/{run}/run.json"))
        return found["federation"]

    def forget(self, run):
        self.lab("delete", run)
        until(lambda: not list(self.folder.glob(f"*/runs/{run}*")))

    def with_model(self):
        """Sites of 3,000, 900 and 250 rows. Returns a run, and its risks and the truth by site.

        The sites forget the run, so that they score all rows.
        """
        self.found()
        random, truths = np.random.default_rng(1), {}
        for site, rows, age in zip(THREE, (3000, 900, 250), (50, 62, 55)):
            ages, pressure = random.normal(age, 12, rows), random.normal(130, 20, rows)
            smokes = random.random(rows) < 0.3
            truths[site] = random.logistic(size=rows) < (ages - 66) / 9 + smokes
            (self.folder / f"{site}.csv").write_text("age,pressure,smoker,heart\n" + "".join(
                f"{a:.1f},{p:.0f},{'yes' if s else 'no'},{'ill' if t else 'well'}\n"
                for a, p, s, t in zip(ages, pressure + ages - 55, smokes, truths[site])))
            self.offer(site)
        self.verified(run := self.submit())
        self.forget(run)
        return run, {site: (np.array([float(row["p_ill"]) for row in csv.DictReader(
            self.call("predict", run, f"{site}.csv").splitlines())]), truths[site])
            for site in THREE}

    def offer(self, site, data=(), **policy):
        self.grant(site, {}, {"path": f"../{site}.csv", "factors": {}, **dict(data)}, **policy)

    def test_an_evaluation_equals_the_definitions_by_site_pooled_and_under_masks(self):
        run, rows = self.with_model()
        found = self.details(self.submit(file=run))
        for site in THREE:
            for name, value in figures_of(*rows[site]).items():
                self.assertAlmostEqual(found["sites"][site]["figures"][name], value, 4)
        risk, truth = map(np.concatenate, zip(*rows.values()))
        for name, value in figures_of(risk, truth).items():
            print(name, found["figures"][name], value)
            self.assertAlmostEqual(found["figures"][name], value,  # the AUC is of merged bins
                                   delta=0.002 if name == "auc" else 1e-9)
        groups, = (one["calibration"] for one in found["evaluation"]["pooled"]
                   if one["name"] == "ill")
        for name, total in ("predicted", risk.sum()), ("observed", truth.sum()):
            self.assertAlmostEqual(sum(one["rows"] * one[name] for one in groups), total, 2)
        self.call("report", found["id"][:12])
        self.offer("south", secure_aggregation=True)
        self.ends(self.submit(file=run), "denied", "secure_aggregation.enabled")
        masked = self.details(self.submit(MASKS, file=run))
        self.assertEqual([site["figures"] for site in masked["sites"].values()], [{}] * 3)
        for name, value in found["figures"].items():
            self.assertAlmostEqual(masked["figures"][name], value, 5)

    def test_an_evaluation_with_noise_is_charged_to_the_budget(self):
        run, rows = self.with_model()
        self.verified(number := self.submit("--set=data.label=pressure",
                                            "--set=data.regression=true"))
        self.forget(number)
        error = self.verified(self.submit(file=number))["figures"]["rmse"]
        self.offer("north", {"epsilon": 15})
        self.ends(self.submit(file=run), "denied", "set privacy.epsilon")
        exact = figures_of(*map(np.concatenate, zip(*rows.values())))
        spent = 0
        for flags in [], [MASKS]:
            found = self.details(self.submit("--set=privacy.epsilon=6", *flags, file=run))
            for name, value in exact.items():  # over ten deviations of the secret noise
                self.assertTrue(0 < abs(found["figures"][name] - value) < 0.05, name)
            self.assertGreater(found["figures"]["epsilon"], spent + 2)
            spent = found["figures"]["epsilon"]
        noisy = self.verified(self.submit("--set=privacy.epsilon=6", file=number))
        self.assertAlmostEqual(noisy["figures"]["rmse"] / error, 1, delta=0.06)
        self.ends(self.submit("--set=privacy.epsilon=12", file=run), "denied", "privacy budget")

    def test_added_private_rounds_are_charged_once(self):
        self.found()
        for site in THREE:
            self.grant(site, {}, {"epsilon": 20})
        first = self.submit(file="private.yaml")
        before = self.verified(first)["figures"]["epsilon"]
        after = self.verified(self.lab("extend", first, "--rounds=5").strip())["figures"]["epsilon"]
        self.assertTrue(before < after < 2 * before, (before, after))
        spent = lambda: self.http("sites")["sites"][0]["datasets"]["patients"]["spent"]
        until(lambda: spent() > before + 0.1)
        self.assertAlmostEqual(spent(), after)

    def test_a_run_continues_and_a_comparison_names_changed_data(self):
        self.found()
        first = self.submit_stored("--set=rounds.max=3", "--tag=base")
        before = self.details(first)
        longer = self.details(self.lab("extend", first, "--rounds=3").strip())
        self.assertLess(longer["figures"]["loss"], before["figures"]["loss"])
        self.assertEqual(longer["started_from"], before["id"])
        self.assertNotIn("starting model", str(longer["warnings"]))
        self.assertLess(before["submitted"], before["sites"]["west"]["ended"])
        self.assertGreater(longer["sites"]["north"]["figures"]["auc"], 0.7)
        (self.folder / "west.csv").write_text(
            "".join((DATA / "west.csv").read_text().splitlines(True)[:-1]))
        self.offer("west", {"version": "corrected", "catalogue": True})
        self.verified(again := self.lab("repeat", first).strip())
        self.assertEqual(list(self.http(f"compare?run={first}&run={again}")["differences"]),
                         ["data of west"])
        self.assertIn("(corrected)", self.lab("compare", first, again))
        self.assertRegex(self.verified(self.submit(f"--start-from={first}"))["notes"][0],
                         "^west: the starting model may have been trained on rows")
        self.call("report", first, "--compare", again)
        self.call("verify", first)
        self.assertEqual(len((self.folder / first / "rounds.csv").read_text().splitlines()), 4)
        for flags, count in ((["--tag=base"], 1), (["--search=BAS hea"], 1), (["--limit=2"], 2),
                             ([f"--before={again}"], 2), (["--until=2020-01-01"], 0),
                             (["--since=2020-01-01"], 4), (['--search=") OR *'], 0)):
            self.assertEqual(len(json.loads(self.lab("runs", "--json", *flags))), count, flags)
        until(lambda: "corrected" in self.lab("catalogue"))
        self.assertRegex(self.lab("catalogue"), r"(?s)variable +west\n.*age +number.*sex +text")

    def test_a_cohort_equals_tables_of_its_rows_in_the_common_units(self):
        self.found()
        where = "--where=sugar > 5 & smoker != 'yes'"
        cohort = self.verified(run := self.submit(where))
        self.forget(run)
        evaluated = self.verified(self.submit(file=run))["figures"]["examples"]
        self.ends(self.submit("--where=age != 58 | pressure != 145"), "failed", "too few rows")
        self.ends(self.submit("--where=years > 1"), "denied", "'years', in data.where")
        self.assertIn("a private run has none", self.lab("submit", "private.yaml", where, status=2))
        for site in THREE:
            head, *lines = (DATA / f"{site}.csv").read_text().splitlines()
            kept = [line for line, row in zip(lines, csv.DictReader([head, *lines]))
                    if float(row["sugar"]) * (0.0555 if site == "south" else 1) > 5
                    and row["smoker"] == "no"]
            evaluated -= len(kept)
            (self.folder / f"{site}.csv").write_text("\n".join([head, *kept]))
            self.grant(site, {}, {"path": f"../{site}.csv"})
        by_hand = self.verified(self.submit())
        self.assertEqual((by_hand["figures"], by_hand["notes"], evaluated),
                         (cohort["figures"], cohort["notes"], 0))


if __name__ == "__main__":
    consortium.main()
