#!/usr/bin/env python3
"""Test rows are never trained on and decide nothing, and figures are what their names say.

held_out_samples has a checkpoint and a run folder that release 0.5.0 wrote for `write_arrays(120)`.

Usage: held_out_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json
import os
import pathlib
import random
import struct
import subprocess
import sys
import tempfile
import unittest

import hosts

SAMPLES = pathlib.Path(__file__).resolve().parent / "held_out_samples"
ARRAYS = """\
swarm: {nodes: 1}
topology: {kind: star}
rounds: {max: 4}
model: {layers: [auto, 64, auto]}
data: {kind: npy, inputs: x.npy, labels: y.npy}
"""
DIGITS = """\
swarm: {nodes: 3}
topology: {kind: star}
rounds: {max: 4}
model: {kind: softmax}
data: {kind: digits, side: 8, samples: 600}
"""
SEARCH = """\
swarm: {nodes: 2}
objective: {kind: process, command: %s, evaluations: 4, variables: [{name: x, low: -5, high: 5}]}
checkpoint: {path: saved}
"""


def write_arrays(folder, count):
    """The first `count` examples of one sequence, with random labels."""
    draw = random.Random(1)
    rows = [([draw.random() * 4 - 2 for _ in range(30)], int(draw.random() < 0.5))
            for _ in range(count)]
    for name, kind, shape, flat in (("x.npy", "f", (count, 30), [x for r in rows for x in r[0]]),
                                    ("y.npy", "i", (count,), [r[1] for r in rows])):
        head = str({"descr": f"<{kind}4", "fortran_order": False, "shape": shape}).ljust(117)
        (folder / name).write_bytes(b"\x93NUMPY\1\0\x76\0" + head.encode() + b"\n" +
                                    struct.pack(f"<{len(flat)}{kind}", *flat))


class HeldOut(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-held-out-test-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text, encoding="utf-8")

    def table(self, name, header, rows):
        self.write(name, "".join(",".join(map(str, row)) + "\n" for row in [header, *rows]))

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *map(str, words)], cwd=self.folder, text=True,
                              capture_output=True, env=hosts.clean_environment(), check=False,
                              timeout=hosts.SECONDS_MAX)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def read(self, name):
        return json.loads((self.folder / name).read_text(encoding="utf-8"))

    def train(self, sets="", *flags, report="out"):
        self.call("run", "swarm.yaml", "--report", report, "--virtual-time", *flags,
                  *(word for one in sets.split() for word in ("--set", one)))
        return self.read(f"{report}/run.json")

    def test_added_examples_bring_no_trained_one_into_the_test_set(self):
        self.write("swarm.yaml", ARRAYS)
        write_arrays(self.folder, 400)
        first = self.train("rounds.max=200")
        self.assertLess(first["per_round"][-1]["train_loss"], 0.3)  # it knows its rows by heart
        write_arrays(self.folder, 405)
        for sets in "rounds.max=1", "rounds.max=1 swarm.seed=8":
            # Three standard deviations above chance, with 80 test examples.
            run = self.train(sets, "--start-from", "out", report="next")
            self.assertLess(run["accuracy"], 0.67)

    def test_a_run_and_a_model_of_an_earlier_release_keep_their_split(self):
        self.write("swarm.yaml", ARRAYS)
        write_arrays(self.folder, 120)
        then = json.loads((SAMPLES / "figures.json").read_text(encoding="utf-8"))
        self.train("rounds.max=3 checkpoint.every=1 checkpoint.path=saved",
                   "--resume", SAMPLES / "checkpoint")
        self.assertAlmostEqual(self.train("", "--resume", "saved")["loss"], then["loss"], places=4)
        still = "rounds.max=1 strategy.learning_rate=1e-9"
        for start, report in (SAMPLES / "run", "next"), ("next", "last"):
            self.assertAlmostEqual(self.train(still, "--start-from", start, report=report)["loss"],
                                   then["loss"], places=4)
        write_arrays(self.folder, 125)
        self.assertIn("may be held out now",
                      self.call("run", "swarm.yaml", "--start-from", "last", "--report", "more"))

    def test_patience_and_goals_follow_other_examples_than_the_figures(self):
        self.write("swarm.yaml", ARRAYS)
        write_arrays(self.folder, 300)
        held_out = self.train()["held_out"]["examples"]
        for sets in "rounds.patience=2", "rounds.until_accuracy=0.99":
            run = self.train(sets)
            self.assertEqual(run["held_out"]["examples"], held_out - held_out // 2)
            self.assertIn(run["metrics"]["validation_loss"], [r["loss"] for r in run["per_round"]])
            self.assertNotIn(run["loss"], [r["loss"] for r in run["per_round"]])
        run = self.train("rounds.patience=2 evaluation.validate=false")
        self.assertEqual(run["held_out"]["examples"], held_out)

    def test_a_sweep_ranks_by_validation_examples(self):
        self.write("swarm.yaml", ARRAYS)
        write_arrays(self.folder, 200)
        self.assertIn("validation loss", self.call(
            "sweep", "swarm.yaml", "--over", "strategy.learning_rate=0.003,0.03,0.3", "--over",
            "strategy.batch=4,64", "--report", "out", "--virtual-time"))
        with open(self.folder / "out/sweep.csv", encoding="utf-8", newline="") as file:
            ranked = [self.read(f"out/{row['folder']}/run.json") for row in csv.DictReader(file)]
        losses = [run["metrics"]["validation_loss"] for run in ranked]
        self.assertEqual(losses, sorted(losses))

    def test_a_sample_of_the_test_rows_has_every_site_and_class(self):
        draw = random.Random(2)
        for site, count, gap in ("a", 1500, 5), ("b", 500, 0):
            labels = [int(draw.random() < 0.2) for _ in range(count)]
            self.table(f"sites/{site}.csv", "uvy",
                       [(gap * y + draw.random(), draw.random(), "pq"[y]) for y in labels])
        self.write("swarm.yaml", "data: {kind: csv, path: sites, label: y}\nrounds: {max: 5}\n")
        whole, sample = self.train()["held_out"], self.train("evaluation.samples=40")["held_out"]
        for part, error in ("members", 1), ("classes", 2):  # one row for each site
            for of_all, of_sample in zip(whole[part], sample[part], strict=True):
                self.assertAlmostEqual(of_sample["examples"],
                                       40 * of_all["examples"] / whole["examples"], delta=error)
        again = json.loads(self.call("evaluate", "out", "sites/b.csv", "--held-out", "--json"))
        self.assertEqual(again["examples"], sample["members"][1]["examples"])

    def test_the_figures_by_class_count_every_token_of_a_text(self):
        self.write("t.txt", "the quick brown fox jumps over the lazy dog. " * 400)
        self.write("swarm.yaml", "swarm: {nodes: 2}\nrounds: {max: 2}\ntopology: {kind: star}\n"
                                 "model: {kind: network, stack: [embed 16, linear auto]}\n"
                                 "data: {kind: text, path: t.txt, length: 45}\n")
        run = self.train()
        classes = run["held_out"]["classes"]
        self.assertEqual(sum(one["examples"] > 0 for one in classes), 28)
        self.assertAlmostEqual(sum(one["right"] for one in classes) /
                               sum(one["examples"] for one in classes), run["accuracy"])

    def test_a_silent_board_has_no_accepted_update(self):
        self.write("swarm.yaml",
                   DIGITS + "radio: {agents: [{name: door, port: native, silent_from: 3}]}\n")
        run = self.train("rounds.max=6")
        self.assertEqual(run["agents"]["door"]["updates"], 2)
        self.assertEqual([one["accepted"] for one in run["per_round"]], [3, 3, 2, 2, 2, 2])

    def test_a_rule_that_needs_f_is_rejected_without_it(self):
        self.write("swarm.yaml", DIGITS)
        for sets in ["aggregation.rule=trimmed_mean"], ["aggregation.rule=median",
                                                        "aggregation.before=[nnm]"]:
            flags = [word for one in sets for word in ("--set", one)]
            self.assertIn("hint: set aggregation.byzantine",
                          self.call("run", "swarm.yaml", *flags, status=2))
        self.train("aggregation.rule=trimmed_mean aggregation.byzantine=1")

    def test_a_stored_run_without_f_and_flush_goes_on(self):
        self.write("swarm.yaml", DIGITS)
        then = json.loads((SAMPLES / "figures.json").read_text(encoding="utf-8"))
        run = self.train("aggregation.rule=trimmed_mean exchange.overlap=true",
                         "--resume", SAMPLES / "overlap.checkpoint")
        self.assertAlmostEqual(run["loss"], then["overlap_loss"], places=4)

    def test_a_code_for_missing_values_stops_a_run_until_it_is_declared(self):
        ages = [-999 if i % 10 == 0 else 40 + i % 37 for i in range(200)]
        for site in "abc":
            self.table(f"sites/{site}.csv", ["age", "u", "y"],
                       [(age, i % 13 / 7, "pq"[i % 2]) for i, age in enumerate(ages)])
        summary = "program", "run", "summary", "--columns", "age", "--data", "sites"
        self.assertIn("--missing age=", self.call(*summary, status=2))
        for code, counted in ("-999", [age for age in ages if age > 0]), ("none", ages):
            self.call(*summary, "--missing", f"age={code}", "--json", "r.json")
            self.assertAlmostEqual(self.read("r.json")["summary"][0]["mean"],
                                   sum(counted) / len(counted))
        self.write("swarm.yaml", "data: {kind: csv, path: sites, label: y}\nrounds: {max: 1}\n")
        said = self.call("run", "swarm.yaml", status=2)
        self.assertIn("-999", said)
        self.assertIn("data.variables: {age: {missing:", said)
        for one in ("data.variables={age: {missing: [-999]}}", "data.columns=[-age]",
                    "data.variables={age: {missing: [none]}}"):
            self.train("", "--set", one)

    def test_a_search_rejects_the_checkpoint_of_another_program(self):
        program = "import json\nopen('calls', 'a').write('.')\nprint(json.loads(input())['x'] + %d)"
        more = "run", "swarm.yaml", "--resume", "saved", "--set"
        for command in ("[python3, -S, f.py, calls]", "[python3, -SB, -m, f]",
                        "[sh, -c, 'python3 -S f.py']"):
            with self.subTest(command):
                self.write("swarm.yaml", SEARCH % command)
                self.write("calls", "")
                self.write("f.py", program % 0)
                self.call("run", "swarm.yaml")
                self.call(*more, "objective.evaluations=6")
                self.write("f.py", program % 100)
                self.assertIn("the objective's program has changed",
                              self.call(*more, "objective.evaluations=8", status=2))
                (self.folder / "saved").unlink()


if __name__ == "__main__":
    HeldOut.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
