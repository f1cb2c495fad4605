#!/usr/bin/env python3
"""A path and a label give a good model, which carries the meaning of its table.

Usage: tables_test.py STARLING
"""
import csv
import datetime
import io
import json
import pathlib
import random
import struct
import sys
import unittest

import hosts

sys.path.append(str(pathlib.Path(__file__).resolve().parent / "clusters"))
import runs  # noqa: E402

SAMPLES = pathlib.Path(__file__).resolve().parents[1] / "conformance/tables"
CODES = {True: "044054006", False: "38341003"}


def patients(count, mean_age, seed):
    draw = random.Random(seed)
    for _ in range(count):
        age, sugar = round(draw.gauss(mean_age, 12)), round(draw.gauss(6, 1.5), 2)
        smoker = draw.random() < 0.3
        yield age, sugar, smoker, draw.choice(["A", "B"]), CODES[age + 8 * smoker > 60]


def plain(rows):
    return "age,sugar,smoker,ward,diagnosis\n" + "".join(
        f"{a},{s},{'yes' if k else 'no'},{w},{y}\n" for a, s, k, w, y in rows)


def german(rows):
    return "Diagnosis;Ward;Smoker;Sugar;Age\n" + "".join(
        f"{y};{w};{str(k).upper()};{str(s).replace('.', ',')};{a}\n" for a, s, k, w, y in rows)


def tabbed(rows):
    return "age\tsugar\tsmoker\tward\tdiagnosis\r\n" + "".join(
        f"{a}.0\t{'NA' if i % 9 == 0 else s}\t{int(k)}\t{w.lower()}\t{y}\r\n"
        for i, (a, s, k, w, y) in enumerate(rows))


def random_labels(count):
    draw = random.Random(1)
    return ",".join(f"x{i}" for i in range(30)) + ",y\n" + "".join(
        "".join(f"{draw.gauss(0, 1):.3f}," for _ in range(30)) + draw.choice("np") + "\n"
        for _ in range(count))


def notes_of(model):
    content = model.read_bytes()
    return json.loads(content[8:8 + struct.unpack("<Q", content[:8])[0]])["__metadata__"]


SITES = {"north": plain(patients(900, 48, 1)), "south": german(patients(400, 70, 2)),
         "west": tabbed(patients(40, 60, 3))}
NEW_ROWS = list(patients(400, 58, 4))
MEMORISE = ("--set=strategy.kind=adam", "--set=strategy.learning_rate=0.01",
            "--set=rounds.patience=0")


class Tables(runs.Workplace):
    def train(self, data, *flags, report="run", status=0):
        self.write("t.yaml", {"data": data})
        return self.call("run", "t.yaml", "--report", report, *flags, status=status)

    def predictions(self, model, table="new.csv"):
        self.write("new.csv", plain(NEW_ROWS))
        self.call("predict", model, table, "-o", "predicted.csv")
        text = (self.folder / "predicted.csv").read_text("utf-8")
        return [row["predicted"] for row in csv.DictReader(io.StringIO(text))]

    def assert_good(self, predicted):
        right = sum(one == row[-1] for one, row in zip(predicted, NEW_ROWS))
        self.assertGreater(right / len(NEW_ROWS), 0.95)

    def start_hosts(self, swarm, tables, status=0):
        swarm["hosts"] = {"list": [{"name": name, "address": f"127.0.0.1:{port}"}
                                   for name, port in zip(tables, hosts.free_ports(len(tables)))]}
        self.write("hosts.yaml", swarm)
        self.call("provision", "hosts.yaml", "-o", "hosts")
        self.environment["STARLING"] = str(self.starling)
        for name, text in tables.items():
            self.write(f"hosts/{name}/" + swarm["data"]["path"].replace("{host}", name), text)
        return [self.ends(one, status)
                for one in [self.start(f"hosts/{name}/start.sh") for name in tables]]

    def test_three_hosts_with_one_file_name_and_three_dialects(self):
        swarm = {"data": {"path": "patients.csv", "label": "diagnosis"}}
        for said in self.start_hosts(swarm, SITES):
            self.assertIn("the label, with 2 classes", said)
        predicted = [self.predictions(f"hosts/{name}/report") for name in SITES]
        self.assertEqual(predicted, predicted[:1] * 3)
        self.assert_good(predicted[0])
        records = [self.result(f"hosts/{name}/report")["result_record"] for name in SITES]
        self.assertRegex(records[0]["protections"], "table schema [0-9a-f]{64}")
        self.assertEqual(len(records[2]["signatures"]), 3)
        for name, text in SITES.items():
            self.write(f"folder/{name}.csv", text)
        self.train({"path": "folder", "label": "diagnosis"})
        self.assertEqual(self.result("run")["model_hash"], records[0]["model_hash"])

    def test_hosts_with_a_table_each_keep_the_texts_of_the_classes(self):
        swarm = {"model": {"kind": "softmax"}, "data": {"path": "{host}.csv", "label": "diagnosis"}}
        self.start_hosts(swarm, SITES)
        self.assert_good(self.predictions("hosts/west/report"))

    def test_dates_are_inputs_also_with_a_board_and_in_a_search(self):
        draw, first = random.Random(1), datetime.date(2020, 1, 1)
        days = [draw.randrange(1500) for _ in range(800)]
        self.write("t.csv", "came,noise,y\n" + "".join(
            f"{first + datetime.timedelta(day)},{draw.random():.3f},{'ab'[day > 750]}\n"
            for day in days))
        small = ("--set=swarm.nodes=2", "--set=topology.kind=star", "--set=rounds.max=20",
                 "--set=model.kind=softmax", "--virtual-time")
        for flags in ((), (*small, "--set=radio.agents=[{name: door, port: native}]"),
                      (*small, "--set=objective.kind=training_loss", "--set=strategy.kind=pso")):
            with self.subTest(flags=flags):
                self.assertIn("'came': date, in days", self.train({"path": "t.csv"}, *flags))
                self.assertGreater(self.result("run")["accuracy"], 0.9)

    def test_a_quantity_is_a_regression_which_boards_reject(self):
        draw = random.Random(1)
        self.write("t.csv", "x,y\n" + "".join(
            f"{x:.3f},{round(40 + 3 * x)}\n" for x in (draw.gauss(0, 1) for _ in range(800))))
        self.train({"path": "t.csv"})
        self.assertLess(self.result("run")["held_out"]["rmse"], 0.5)  # rounding leaves 0.29
        said = self.train({"path": "t.csv"}, "--set=swarm.nodes=2", "--set=topology.kind=star",
                          "--set=radio.agents=[{name: door, port: native}]", status=2)
        self.assertIn("radio.agents need classes, and the label is a quantity", said)

    def test_a_private_run_has_reader_3_and_only_the_declared_columns(self):
        self.write("t.csv", SITES["north"])
        self.write("t.yaml", {
            "swarm": {"nodes": 2}, "rounds": {"max": 20}, "model": {"kind": "softmax"},
            "data": {"path": "t.csv", "label": "diagnosis"},
            "privacy": {"epsilon": 8, "danger_seeded_noise": True, "classes": list(CODES.values()),
                        "columns": [{"name": "age", "mean": 50, "deviation": 12},
                                    {"name": "smoker", "mean": 0.3, "deviation": 0.5}]}})
        self.call("run", "t.yaml", "--report", "run")
        notes = notes_of(self.folder / "run/model.safetensors")
        self.assertEqual((notes["table_reader"], json.loads(notes["inputs"])),
                         ("3", ["age", "smoker"]))
        self.assertNotIn("table_schema", notes)
        right = sum(one == row[-1] for one, row in zip(self.predictions("run"), NEW_ROWS))
        self.assertGreater(right / len(NEW_ROWS), 0.85)

    def test_the_report_begins_with_the_table_and_survives_redrawing(self):
        said = self.train({"path": str(SAMPLES / "visits.csv"), "label": "stage"})
        self.assertIn("'came': date, in days", said)
        columns = {one["name"]: one for one in self.result("run")["table"]["columns"]}
        self.assertEqual(columns["patient_id"]["use"], "group")
        page = (self.folder / "run/report.html").read_text("utf-8")
        self.assertLess(page.index("for always naming the commonest class"),
                        page.index('<div class="tiles">'))
        self.call("report", "run")
        self.assertEqual((self.folder / "run/report.html").read_text("utf-8"), page)

    def test_a_model_holds_no_names_until_the_user_allows_them(self):
        self.write("t.csv", "name," + plain([]) + "".join(
            f"Ann Miller{i // 8},{line}\n"
            for i, line in enumerate(plain(patients(480, 58, 1)).splitlines()[1:])))
        data = {"path": "t.csv", "label": "diagnosis"}
        said = self.train(data, "--set=rounds.max=2")
        self.assertIn("may identify people: 'name'", said)
        self.assertEqual(self.result("run")["table"]["columns"][0]["use"], "group")
        self.assertNotIn(b"Miller", (self.folder / "run/model.safetensors").read_bytes())
        self.train(data | {"non_identifying": ["name"]}, "--set=rounds.max=2", report="all")
        self.assertIn(b"Miller59", (self.folder / "all/model.safetensors").read_bytes())

    def test_a_regression_that_is_worse_than_the_mean_says_so(self):
        draw = random.Random(1)
        self.write("r.csv", ",".join(f"x{i}" for i in range(41)) + "\n" + "".join(
            ",".join(f"{draw.gauss(0, 1):.3f}" for _ in range(41)) + "\n" for _ in range(60)))
        said = self.train({"kind": "csv", "path": "r.csv", "regression": True},
                          "--set=model.kind=linear", "--set=strategy.kind=sgd",
                          "--set=data.validation_fraction=0", "--set=data.test_fraction=0.3")
        self.assertIn("worse than always predicting the mean", said)
        self.assertIn("worse than always", self.result("run")["diagnosis"])
        self.assertIn('class="badge failed"', (self.folder / "run/report.html").read_text("utf-8"))

    def test_random_labels_stay_at_chance_after_added_rows_and_another_seed(self):
        self.write("t.csv", random_labels(1000))
        self.train({"path": "t.csv", "label": "y"}, *MEMORISE)
        self.write("t.csv", random_labels(1050))
        self.train({"path": "t.csv", "label": "y"}, *MEMORISE, "--set=swarm.seed=99",
                   "--start-from=run", report="more")
        self.assertLess(self.result("more")["accuracy"], 0.65)
        everything = self.call("evaluate", "run", "t.csv")
        self.assertRegex(everything, r"accuracy [89]\d")
        self.assertIn("these figures include trained rows", everything)
        self.assertRegex(self.call("evaluate", "run", "t.csv", "--held-out"), r"accuracy [345]\d")

    def test_the_test_rows_decide_nothing(self):
        self.write("t.csv", SITES["north"])
        self.train({"path": "t.csv", "label": "diagnosis"})
        result = self.result("run")
        judged = json.loads(self.call("evaluate", "run", "t.csv", "--held-out", "--json"))
        self.assertEqual(judged["examples"], result["table"]["test_rows"])
        self.assertAlmostEqual(judged["accuracy"], result["accuracy"])
        best = min(one["loss"] for one in result["per_round"] if one["loss"] is not None)
        self.assertAlmostEqual(result["metrics"]["validation_loss"], best)
        self.assertNotAlmostEqual(result["loss"], best)

    def test_a_later_run_inherits_the_cohort_and_names_a_new_category(self):
        self.write("t.csv", SITES["north"])
        self.train({"path": "t.csv", "label": "diagnosis", "where": "age >= 50"})
        self.write("t.csv", SITES["north"] + "70,5.0,no,C,044054006\n" * 20)
        said = self.train({"path": "t.csv"}, "--start-from=run", report="more")
        self.assertIn("data.where is age >= 50", said)
        self.assertIn("'ward' has values that the model does not know: 'C'", said)
        said = self.train({"path": "t.csv", "label": "ward"}, "--start-from=run", report="other",
                          status=2)
        self.assertIn("the label of the earlier training, 'diagnosis'", said)

    def test_a_starting_model_keeps_its_activation(self):
        self.write("t.csv", SITES["north"])
        data = {"path": "t.csv", "label": "diagnosis"}
        self.train(data, "--set=model.hidden=relu")
        remedy = "set model.hidden: relu"
        self.assertIn(remedy, self.train(data, "--start-from=run", report="a", status=2))
        self.assertIn(remedy, self.train(data, "--start-from=run", "--set=model.hidden=tanh",
                                         report="b"))
        self.assertNotIn(remedy, self.train(data, "--start-from=run", "--set=model.hidden=relu",
                                            report="c"))

    def test_a_resumed_run_has_the_bits_of_a_whole_one(self):
        self.write("t.csv", SITES["south"])
        data = {"path": "t.csv", "label": "diagnosis"}
        flags = ("--set=checkpoint.every=50", "--set=checkpoint.path=state",
                 "--set=strategy.t_max=200")
        self.train(data, *flags, report="whole")
        self.train(data, *flags, "--set=rounds.max=100")
        self.train(data, *flags, "--resume=state")
        self.assertEqual(self.result("run")["model_hash"], self.result("whole")["model_hash"])

    def test_a_stored_model_and_its_export_keep_their_meaning(self):
        table = SAMPLES / "visits.csv"
        expected = (SAMPLES / "schema1.predicted").read_text("utf-8").split()
        self.call("export", SAMPLES / "schema1.safetensors", "-o", "model.onnx")
        for model in SAMPLES / "schema1.safetensors", "model.onnx":
            self.assertEqual(self.predictions(model, table), expected)
        notes = notes_of(SAMPLES / "schema1.safetensors")
        self.assertEqual(json.loads(notes["table_schema"])["version"], 1)

    def test_a_large_table_gets_larger_batches(self):
        self.write("t.csv", plain(patients(20_000, 58, 1)))
        self.train({"path": "t.csv"}, "--set=rounds.max=2")
        result = self.result("run")
        self.assertEqual(result["samples"], 2 * 10 * (result["table"]["train_rows"] // 64))

    def test_a_set_key_keeps_the_other_defaults(self):
        self.write("t.csv", SITES["north"])
        self.write("t.yaml", {"data": {"path": "t.csv"},
                              "strategy": {"class_weights": "balanced", "batch": 32}})
        printed = self.call("config", "t.yaml", "--print")
        for line in "kind: adamw", "class_weights: balanced", "batch: 32", "nodes: 1":
            self.assertIn(line, printed)


if __name__ == "__main__":
    Tables.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
