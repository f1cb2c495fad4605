#!/usr/bin/env python3
"""Every row is accounted for, and a site protects its few rows whatever the analyst declares.

Usage: no_guess_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import statistics
import unittest.mock
import zipfile

from command_test import ARMS, CURVES, LOGISTIC, Patients
from program_case import NO_CELL_RULE, column, main

STANDARD = ("--policy", "standard")


class Reading(Patients):
    def mean_of(self, text=None, name="age"):
        if text:
            (self.folder / "one").write_text(text)
        found = json.loads(self.call("program", "run", "summary", "--columns", name, "--data",
                                     "one", "--json", "-", *NO_CELL_RULE).stdout)
        return found["summary"][0]["mean"], " ".join(found["warnings"])

    def test_predict_has_a_line_for_each_row_or_an_error(self):
        self.fit(*LOGISTIC, "died ~ age")
        for text in 'age\n40\n""\n70\n', "age\n40\n\n70\n\n", "age,crp\n40,1\n,\n70,2\n":
            done = self.call("predict", "out.json", "-", "--id", "age", stdin=text)
            self.assertRegex(done.stdout, r'^age,probability\n40,0.*\n"",\n70,0.*\n$')
            self.assertIn("on line 3", done.stderr)
        for first in "x,>89,<0.5", "P1,old,low":
            self.assertIn("line 2", self.call("predict", "out.json", "-", status=2,
                                              stdin=f"id,age,crp\n{first}\nP2,3,4\nP3,5,6").stderr)

    def test_footers_and_units_are_named(self):
        for footer in "Total,90,9\nMean,30,3", "Total,30,9", "Mean,30,3\nSD,10,1":
            mean, said = self.mean_of("id,age,crp\n,years,mg/L\n1,20,2\n2,30,3\n3,40,4\n" + footer)
            self.assertEqual(mean, 30)
            self.assertRegex(said, "'age' is in 'years'.* lines? 6")
        self.assertEqual(self.mean_of("name,age\nAnn,20\nBo,30\nMax,70")[0], 40)

    def test_a_workbook_with_totals_merged_and_inline_cells_and_a_last_date(self):
        def links(**targets):
            return "<r>" + "".join(f'<Relationship Id="{kind}" Type="/{kind}" Target="{to}"/>'
                                   for kind, to in targets.items()) + "</r>"

        def row(*cells):
            return "<row>" + "".join(f'<c t="inlineStr"><v>{x}</v><is><t>{x}</t></is></c>'
                                     for x in cells) + '<c s="1"><v>2958465</v></c></row>'

        with zipfile.ZipFile(self.folder / "one", "w") as book:
            for name, text in {
                "_rels/.rels": links(officeDocument="workbook.xml"),
                "_rels/workbook.xml.rels": links(worksheet="sheet.xml", styles="styles.xml"),
                "_rels/sheet.xml.rels": links(table="table.xml"),
                "workbook.xml": '<w><sheet name="a" id="worksheet"/></w>',
                "styles.xml": '<cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs>',
                "table.xml": '<table ref="A1:C5" totalsRowCount="1"/>',
                "sheet.xml": f'<s>{row("dose", "age")}{row(1, 20)}{row("", 30)}{row(4, 40)}'
                             f'{row(7, 77)}<mergeCell ref="A2:A3"/><tablePart/></s>'}.items():
                book.writestr(name, text)
        self.assertEqual((self.mean_of()[0], self.mean_of(name="dose")[0]), (30, 2))
        self.fit(*LOGISTIC, "died ~ age")
        self.assertIn("\n9999-12-31,", self.call("predict", "out.json", "one", "--id", 3).stdout)

    def test_none_is_no_missing_category_unless_it_is_declared(self):
        self.change(arm=lambda row: "none" if row["age"] < 40 else row["arm"])
        self.assertIn("found 'none'", self.rejected("summary", "--columns", "arm", *ARMS))
        found = self.fit("summary", "--columns", "arm", *ARMS, "--missing", "arm=none")
        self.assertEqual(found["summary"][0]["missing"], sum(row["age"] < 40 for row in self.rows))

    def test_another_unit_at_one_site_is_noticed(self):
        for factor in 1, 12:
            self.write_table("sites/s1.csv", [{**row, "time": factor * row["time"]}
                                              for row in self.rows[1::3]])
            for words in (("summary", "--columns", "time"), (*LOGISTIC, "died ~ time"), CURVES[:3],
                          ("glm", "--formula", "time ~ age"), ("pca", "--columns", "time")):
                self.assertEqual("another unit?" in str(self.fit(*words)["warnings"]), factor > 1)

    def test_split_checks_the_order_of_ids(self):
        rows = [{**row, "id": f"P{i}"} for i, row in enumerate(self.rows)]
        words = ("split", "--site", "s0=age", "--target", "time", "--target-site", "s1", "--rounds",
                 2, "--allow", "reveal", "--id", "id")
        self.write_table("sites/s0.csv", rows)
        self.write_table("sites/s1.csv", rows)
        self.fit(*words)
        self.write_table("sites/s1.csv", [rows[1], rows[0], *rows[2:]])
        self.assertIn("another order", self.fit(*words, status=1)["failure"])

    def test_ordinary_names_and_formulas_are_accepted(self):
        self.assertEqual(self.fit(*LOGISTIC, "died ~ . - time", *ARMS)["coefficients"],
                         self.fit(*LOGISTIC, "died ~ age + arm + weight", *ARMS)["coefficients"])
        self.change(**{"age>=65": lambda row: row["age"] >= 65})
        for old, new in ("s0", "st.john"), ("s1", "st.mary"):
            (self.folder / f"sites/{old}.csv").rename(self.folder / f"sites/{new}.csv")
        for terms in "time:arm + time:`age>=65`", "arm:`age>=65`":
            found = self.fit("glm", "--formula", f"weight ~ {terms}", *ARMS, "--levels",
                             "age>=65=no,yes")
            self.assertEqual(len(found["coefficients"]), 4)
        self.assertEqual(found["site_names"], "s2, st.john, st.mary")

    def test_bins_are_intervals(self):
        self.change(died=lambda row: 1, score=lambda row: row["time"] // 25,
                    time=lambda row: row["time"] + 1e-14)
        found, = self.fit("summary", "--columns", "score", "--breaks", "score=0:3:1")["summary"]
        self.assertEqual((found["median"], found["upper_quartile"]), (0, 1))
        found, = self.fit(*CURVES, 40)["groups"]
        self.assertEqual([found[key] for key in ("events", "median", "median_min", "median_max")],
                         [300, None, 0, 40])
        self.assertIn("cuts follow-up at 30", str(self.fit(*CURVES, "10,20,30")["warnings"]))


class Disclosure(Patients):
    def setUp(self):
        super().setUp()
        self.rows = [{**row, "id": i, "hiv": 1 + (i == 12)} for i, row in enumerate(self.rows)]
        self.write_sites(self.rows)

    def test_nothing_singles_out_a_row(self):
        for policy in (), STANDARD:
            for words in (("hiv",), ("I(age + 1000 * hiv)",), ("ifelse(id == 12, 1e6, age)",),
                          ("pmin(id, 296)",), ("cut(id, c(0, 100, 300))",),
                          ("age", "--where", "id != 12"), ("id", "--missing", "id=12")):
                self.assertIn("singles out", self.rejected(
                    "glm", "--formula", "weight ~ " + words[0], *words[1:], *policy, status=1))
        (self.folder / "policy.yaml").write_text("columns: [age]")
        for words in ("--derive", "age=hiv"), ("--where", "hiv > 0"):
            self.assertIn("the column hiv", self.rejected(
                "summary", "--columns", "age", *words, "--policy", "policy.yaml", status=1))
        self.assertIn("more categories", self.rejected(
            "summary", "--columns", "id", "--levels", "id=" + ",".join(map(str, range(300))),
            *STANDARD, status=1))

    def test_a_small_cell_is_withheld_with_those_that_would_reveal_it(self):
        age, hiv = self.fit("summary", "--columns", "age,hiv")["summary"]
        self.assertEqual((age["count"], hiv["count"], hiv["mean"]), (300, None, None))
        self.change(stage=lambda row: 3 if row["id"] == 12 else 1 + (row["age"] > 75))
        self.assertIsNone(self.fit("summary", "--columns", "stage")["summary"][0]["mean"])
        words = ("crosstab", "--columns", "arm,stage", *ARMS, "--levels", "stage=1,2,3")
        found = self.fit(*words)
        self.assertNotIn("p_value", found)
        self.assertEqual(column(found["counts"], "stage=2"), [None, None])
        self.assertEqual([cell["at_least"] for cell in found["withheld"] if cell["column"] == "3"],
                         [0, 0])
        (self.folder / "policy.yaml").write_text("withhold: false")
        self.rejected(*words, "--policy", "policy.yaml", status=1)

    def test_show_names_a_rare_pair_which_only_standard_allows(self):
        self.change(a=lambda row: int(row["id"] < 153), b=lambda row: int(149 < row["id"] < 250))
        self.call("program", "build", "cox", "--formula", "Surv(time, died) ~ a + b", "-o", "c")
        show = ("program", "show", "c", "--data", "sites/s0.csv")
        self.assertIn("(one has 1): a with b", self.call(*show, status=1).stdout)
        self.call(*show, *STANDARD)

    def test_private_sums_have_their_noise_and_a_ledger(self):
        self.enterContext(unittest.mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.folder)))
        words = ("summary", "--columns", "age,id", "--bounds", "age=30,60", "--epsilon", 50,
                 "--breaks", "id=1:299:1", "--where", "is.na(id) | log(id) > 0")
        self.change(id=lambda row: row["id"] if row["age"] < 60 else "")
        found = self.fit(*words)
        self.assertAlmostEqual(found["summary"][0]["mean"], delta=0.7,  # over ten deviations
                               second=statistics.fmean(min(row["age"], 60) for row in self.rows))
        self.assertGreater(len(set(column(found["histogram"], "count"))), 2)
        self.call("program", "build", *words, "-o", "study.onnx")
        self.assertIn("epsilon 50 ", self.call("program", "show", "study.onnx").stdout)
        (self.folder / "swarm.yaml").write_text(
            "program: {file: study.onnx, policy: standard}\ndata: {kind: csv, path: sites}\n"
            "privacy: {ledger: spent}")
        self.call("privacy", "ledger", "spent", "--limit", 60, "--delta", 1e-5)
        self.call("run", "swarm.yaml")
        self.assertIn("would exceed", self.call("run", "swarm.yaml", status=1).stderr)
        # The first call was charged to the ledger of the rows, which a swarm file finds too.
        (self.folder / "swarm.yaml").write_text(
            "program: {file: study.onnx, policy: standard}\ndata: {kind: csv, path: sites}\n")
        self.assertIn("continues that ledger", self.call("run", "swarm.yaml").stderr)
        [ledger] = {one.resolve() for one in self.folder.glob("starling/ledgers/*.ledger")}
        spent = json.loads(self.call("privacy", "ledger", ledger, "--json").stdout)
        self.assertEqual(sum(one["steps"] for one in spent["entries"]), 2)
        self.call("privacy", "ledger", ledger, "--limit", 60, "--delta", 1e-5)
        self.assertIn("would exceed",
                      self.call("program", "run", *words, "--data", "sites", status=1).stderr)


if __name__ == "__main__":
    main()
