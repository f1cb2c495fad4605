#!/usr/bin/env python3
"""Events, and what a resumed run holds out. Usage: events_test.py STARLING"""
import json
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import unittest

STARLING = pathlib.Path(sys.argv.pop(1)).resolve()
STORED = pathlib.Path(__file__).resolve().parent / "programs/reader_samples/0.5.0/random"
SWARM = """swarm: {nodes: 2}
model: {kind: mlp, layers: [auto, 128, auto]}
strategy: {kind: sgd, learning_rate: 0.05, local_steps: 100}
data: {kind: csv, path: budget.csv, label: y, test_fraction: 0.2}
checkpoint: {every: 1, path: checkpoint}
"""


def random_labels(seed, rows):
    """No model beats guessing on new rows. Some cells are missing."""
    draw = random.Random(seed)
    return [",".join("" if draw.random() < 0.01 else f"{draw.gauss(i, 1):.2f}" for i in range(20))
            + draw.choice([",ill", ",well"]) for _ in range(rows)]


class Events(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "swarm.yaml").write_text(SWARM)

    def events(self, rows, rounds, *flags, status=0):
        header = ",".join(f"x{i}" for i in range(20)) + ",y"
        (self.folder / "budget.csv").write_text("\n".join([header, *rows]))
        with open(self.folder / "events", "w+") as file:
            done = subprocess.run(
                [STARLING, "run", "swarm.yaml", f"--set=rounds.max={rounds}", *flags,
                 f"--events={file.fileno()}"], cwd=self.folder, pass_fds=[file.fileno()],
                capture_output=True, text=True)
            self.assertEqual(done.returncode, status, done.stderr)
            file.seek(0)
            return [json.loads(line) for line in file]

    def test_a_run_starts_works_and_ends(self):
        events = self.events(random_labels(1, 50), 2, "--report=run")
        table = json.loads((self.folder / "run/run.json").read_text())["table"]
        self.assertEqual([one["event"] for one in events if "text" not in one],
                         ["started", "working", "round_closed", "round_closed"])
        self.assertEqual((events[-1]["succeeded"], events[-1]["examples"]),
                         (True, table["test_rows"]))

    def test_a_failure_has_its_cause_and_subject(self):
        rows = random_labels(1, 50)
        for table, flags, cause, subject in (
                ([*rows, "1,2"], [], "bad_data", None),
                (rows, ["--set=data.label=z"], "missing_column", "z"),
                (rows, ["--set=rounds.quorum=7"], "bad_setting", "rounds.quorum")):
            last = self.events(table, 2, *flags, status=2)[-1]
            self.assertEqual((last["event"], last["cause"], last.get("subject")),
                             ("ended", cause, subject))

    def test_a_row_that_was_trained_on_is_never_held_out(self):
        rows = random_labels(1, 400)
        held_out = self.events(rows, 40, "--report=first")[-1]["examples"]
        self.assertIn(held_out, range(60, 101))
        changed = ((rows + random_labels(2, 5), range(held_out, held_out + 6)),
                   (rows[::-1], [held_out]), (rows[40:], range(held_out - 40, held_out)))
        for rounds, (table, expected) in enumerate(changed, 41):
            for words in ((rounds, "--resume=checkpoint"),
                          (1, "--start-from=first", "--set=checkpoint.every=0")):
                last = self.events(table, *words)[-1]
                self.assertIn(last["examples"], expected)
                self.assertLess(last["accuracy"], 0.68)

    def test_a_stored_run_of_reader_2_never_holds_out_a_trained_row(self):
        rows = random_labels(1, 400)
        shutil.copytree(STORED, self.folder / "first")
        shutil.copy(STORED / "checkpoint", self.folder)
        changed = (rows + random_labels(2, 5), rows[::-1], rows[40:], rows[1::2] + rows[::2])
        for rounds, table in enumerate(changed, 41):
            events = self.events(table, rounds, "--resume=checkpoint")
            self.assertIn("data_changed", [one.get("cause") for one in events])
            self.assertIn(events[-1]["examples"], range(60, 81))
            self.assertLess(events[-1]["accuracy"], 0.68)
        warning = "rows that it was trained on may be held out now"
        self.assertIn(warning, str(self.events(changed[0], 1, "--start-from=first")))
        self.assertNotIn(warning, str(self.events(rows, 1, "--start-from=first")))

    def test_a_stored_run_of_reader_2_does_not_continue_with_other_inputs(self):
        complete = [row for row in random_labels(1, 400) if "" not in row.split(",")]
        shutil.copy(STORED / "checkpoint", self.folder)
        events = self.events(complete, 41, "--resume=checkpoint", status=2)
        self.assertRegex(events[-1]["text"], r"the model's parameters from \d+ to 2946")

    def test_a_model_of_over_a_million_parameters_continues_with_more_rows(self):
        rows = [row for row in random_labels(1, 60) if "" not in row.split(",")]
        large = "--set=model.kind=mlp", "--set=model.layers=[auto, 1100, 1000, auto]"
        self.events(rows, 2, *large)
        events = self.events(rows + rows[:9], 3, *large, "--resume=checkpoint")
        self.assertIn("continues from the model of round 2", str(events))
        # Missing cells add no inputs, because the checkpoint has the schema.
        events = self.events(rows + random_labels(2, 60), 4, *large, "--resume=checkpoint")
        self.assertIn("continues from the model of round 3", str(events))

    def test_background_checkpoints_resume_to_the_same_model(self):
        rows = random_labels(1, 50)
        for pace in "all", "latest":
            self.events(rows, 30, f"--background-checkpoints={pace}", "--report=whole")
            events = self.events(rows, 30, "--resume=checkpoint", "--report=resumed")
            start, = (one["round"] for one in events if one["event"] == "working")
            self.assertIn(start, [29] if pace == "all" else range(1, 30))
            whole, resumed = (json.loads((self.folder / name / "run.json").read_text())
                              for name in ("whole", "resumed"))
            self.assertEqual(whole["model_hash"], resumed["model_hash"])


if __name__ == "__main__":
    unittest.main()
