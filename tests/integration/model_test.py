#!/usr/bin/env python3
"""A trained model is used: predictions for new rows, and how often they are right.

Usage: model_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import csv
import io
import json
import pathlib
import random
import struct
import subprocess
import sys
import unittest
import zipfile
import zlib

from cli_test import Cli, clean_environment, SECONDS_MAX

SWARM = """\
swarm: {name: plants, nodes: 3, seed: 5}
topology: {kind: mesh}
rounds: {max: 30, deadline: 30s}
model: {kind: mlp, layers: [auto, 8, auto], hidden: tanh}
strategy: {kind: sgd, learning_rate: 0.2, batch: 16, local_steps: 5}
aggregation: {rule: mean}
"""
TABLE = "data: {kind: csv, path: plants.csv, label: kind}\n"
KINDS = {"ash": (2, "brown"), "elm": (5, "green"), "oak, red": (8, "brown")}
HEADER = ["height", "colour", "kind", "girth"]


def plants(count, seed):
    """Rows whose kind can be told by their numbers; some lack one."""
    drawn = random.Random(seed)
    rows = []
    for _ in range(count):
        kind, (middle, colour) = drawn.choice(list(KINDS.items()))
        height = "" if drawn.random() < 0.05 else f"{drawn.gauss(middle, 0.5):.3f}"
        rows.append([height, colour, kind, f"{drawn.gauss(100 * middle, 60):.1f}"])
    return rows


def table(rows, header=None):
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows([header or HEADER, *rows])
    return text.getvalue()


def array(values, columns=None):
    """The bytes of a .npy file of 32-bit floats."""
    shape = f"({len(values) // columns}, {columns})" if columns else f"({len(values)},)"
    head = f"{{'descr': '<f4', 'fortran_order': False, 'shape': {shape}, }}".ljust(117) + "\n"
    return (b"\x93NUMPY\x01\x00" + struct.pack("<H", len(head)) + head.encode() +
            struct.pack(f"<{len(values)}f", *values))


class Model(Cli):
    def learned(self, data=TABLE, *words):
        self.write("plants.csv", table(plants(300, 1)))
        self.write("plants.yaml", SWARM + data)
        self.call("run", "plants.yaml", "--quiet", "--report", "out", *words)
        return json.loads((self.folder / "out/run.json").read_text("utf-8"))

    def predicted(self, *words):
        done = self.call("predict", "out", *words)
        return done, list(csv.reader(io.StringIO(done.stdout)))


class Tables(Model):
    def test_a_model_remembers_which_rows_it_was_trained_on(self):
        run = self.learned(TABLE.replace("}", ', where: "girth > 230"}'))
        held_out = self.call("evaluate", "out", "plants.csv", "--held-out", "--json")
        self.assertAlmostEqual(json.loads(held_out.stdout)["accuracy"], run["accuracy"])
        whole = self.call("evaluate", "out", "plants.csv")
        self.assertIn("300 rows", whole.stdout)
        self.assertIn("trained only where girth > 230", whole.stderr)

    def test_new_rows_are_told_apart_whatever_the_order_of_their_columns(self):
        self.learned()
        rows = plants(50, 2)
        _, (head, *said) = self.predicted(self.write("new.csv", table(rows)))
        self.assertEqual(head, ["predicted", "p_ash", "p_elm", "p_oak, red"])
        self.assertEqual(len(said), 50)
        self.assertGreaterEqual(sum(a[0] == b[2] for a, b in zip(said, rows)), 48)
        for row in said:
            chances = dict(zip(KINDS, map(float, row[1:])))
            self.assertAlmostEqual(sum(chances.values()), 1, places=4)
            self.assertEqual(max(chances, key=chances.get), row[0])
        # Without the label, beside a column that is new, with other separators.
        others = [[row[3], "x", row[0], row[1]] for row in rows]
        text = table(others, ["girth", "town", "height", "colour"]).replace(",", ";")
        self.assertEqual(self.predicted(self.write("other.csv", text))[1][1:], said)
        with open(self.folder / "other.csv", encoding="utf-8") as new:
            piped = subprocess.run([self.starling, "predict", "out/model.safetensors", "-"],
                                   stdin=new, cwd=self.folder, text=True, capture_output=True,
                                   check=True, timeout=SECONDS_MAX, env=clean_environment())
        self.assertEqual(list(csv.reader(io.StringIO(piped.stdout)))[1:], said)
        self.call("predict", "out", "new.csv", "--json", "-o", "said.json")
        as_json = json.loads((self.folder / "said.json").read_text("utf-8"))
        self.assertEqual([row["predicted"] for row in as_json["rows"]], [row[0] for row in said])
        self.assertEqual((as_json["target"], as_json["classes"]), ("kind", list(KINDS)))

    def test_words_and_classes_that_are_new_are_named_and_counted(self):
        self.learned()
        strange = [["2", "pink", "fir", "200"], ["2", "blue", "ash", "200"]]
        new = self.write("new.csv", table(strange))
        done, said = self.predicted(new)
        self.assertEqual(len(said), 3)
        self.assertEqual(done.stderr, "'colour' has words that were not learned from, in 2 rows: "
                                      "'pink', 'blue'\n'kind' has classes that the model does not "
                                      "know, in 1 row: 'fir'\n")
        self.assertIn("1 row (1 more without a known label): accuracy",
                      self.call("evaluate", "out", new).stdout)

    def test_the_whole_table_gives_about_the_accuracy_of_the_run(self):
        result = self.learned()
        text = self.call("evaluate", "out", "plants.csv").stdout
        self.assertRegex(text, r"^300 rows: accuracy \d+\.\d %, \d+ right\n\nclass ")
        self.assertIn("\nTaken for:\ntrue class  ash", text)
        found = json.loads(self.call("evaluate", "out", "plants.csv", "--json").stdout)
        self.assertEqual((found["examples"], found["left_out"], found["target"]),
                         (300, 0, "kind"))
        self.assertAlmostEqual(found["accuracy"], result["accuracy"], delta=0.05)
        self.assertGreater(found["accuracy"], 0.95)

    def test_numbers_are_told_in_their_own_unit(self):
        self.learned("data: {kind: csv, path: plants.csv, label: girth, regression: true}\n")
        rows = plants(50, 2)
        _, (head, *said) = self.predicted(self.write("new.csv", table(rows)))
        self.assertEqual(head, ["predicted"])
        off = sorted(abs(float(a[0]) - float(b[3])) for a, b in zip(said, rows))
        self.assertLess(off[25], 90)  # the deviation within a kind is 60, of all 250
        found = json.loads(self.call("evaluate", "out", "new.csv", "--json").stdout)
        self.assertAlmostEqual(found["held_out"]["errors"][-1]["error"], off[-1], delta=0.01)
        self.assertIn("off by at most", self.call("evaluate", "out", "new.csv").stdout)

    def test_what_does_not_fit_is_refused_in_one_sentence(self):
        self.learned()
        (self.folder / "empty").mkdir()
        bare = self.write("bare.csv", "height,colour,girth\n2,brown,200\n")
        for words, says in (
                (["predict"], "MODEL is required"),
                (["predict", "out"], "FILE is required"),
                (["predict", "nowhere", bare], "nowhere: cannot be read: No such file"),
                (["predict", "empty", bare], "empty: holds no model.safetensors"),
                (["predict", bare, bare], "bare.csv: is not a safetensors file, so it is no"),
                (["predict", "out", "nowhere"], "nowhere: expected a file, found no such file"),
                (["predict", "out", self.write("no.csv", "")], "no.csv, line 1: expected a table"),
                (["predict", "out", self.write("less.csv", "height,girth\n2,200\n")],
                 "less.csv: expected one column named 'colour', found none (there are height"),
                (["predict", "out", self.write("slip.csv", "height,colour,girth\n2,brown,x\n")],
                 "slip.csv, line 2: expected a number in column 'girth', found 'x'"),
                (["predict", "out", bare, "-o", "no/where"], "-o: there is no folder no"),
                (["predict", "out", bare, "--set", "data.label=x"], "(accepted: data.separator, "),
                (["evaluate", "out", bare], "has no column 'kind' with the truth; --label names"),
                (["evaluate", "out", bare, "--label", "x"], "has no column 'x' with the truth"),
                (["evaluate", "out", bare, "--label", "girth"], "one of its inputs"),
                (["evaluate", "out", self.write("fir.csv", table([["2", "brown", "fir", "1"]]))],
                 "no row has a label in 'kind' that the model knows (ash, elm, oak, red)")):
            self.refused(*words, says=says)


class Arrays(Model):
    def test_the_held_out_examples_give_the_figures_of_the_run(self):
        drawn = random.Random(3)
        sets = {}
        for half, count in (("train", 300), ("test", 120)):
            labels = [drawn.randrange(1, 4) for _ in range(count)]
            inputs = [drawn.gauss(0, 20) + 30 * (column == y) for y in labels for column in (1, 2)]
            sets["x_" + half], sets["y_" + half] = array(inputs, 2), array(labels)
        with zipfile.ZipFile(self.folder / "set.npz", "w") as archive:
            for name, content in sets.items():
                archive.writestr(name + ".npy", content)
                (self.folder / (name + ".npy")).write_bytes(content)
        result = self.learned("data: {kind: npz, path: set.npz}\n")
        found = json.loads(self.call("evaluate", "out", "x_test.npy", "--label", "y_test.npy",
                                     "--json").stdout)
        self.assertEqual(found["held_out"], result["held_out"])
        self.assertEqual(found["examples"], 120)
        archived = json.loads(self.call("evaluate", "out", "set.npz", "--json").stdout)
        self.assertEqual(archived["held_out"], result["held_out"])
        _, (head, *said) = self.predicted("x_test.npy")
        self.assertEqual(head, ["predicted", "p_1", "p_2", "p_3"])
        self.assertEqual(len(said), 120)
        self.refused("evaluate", "out", "x_test.npy", says="--label names the column, or the .npy")
        self.refused("predict", "out", "y_test.npy", says="examples × 2 inputs, found 120")


def png(rows):
    """A grey picture: rows of bytes."""
    def chunk(kind, content):
        return (struct.pack(">I", len(content)) + kind + content +
                struct.pack(">I", zlib.crc32(kind + content)))
    size = struct.pack(">IIBBBBB", len(rows[0]), len(rows), 8, 0, 0, 0, 0)
    return (b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", size) +
            chunk(b"IDAT", zlib.compress(b"".join(b"\0" + row for row in rows))) +
            chunk(b"IEND", b""))


class Pictures(Model):
    def test_a_folder_of_pictures_is_judged_by_its_folders_and_each_file_is_named(self):
        drawn = random.Random(5)
        for kind, left in (("dark_left", 20), ("dark_right", 220)):
            for half, count in (("train", 40), ("test", 10)):
                folder = self.folder / "set" / half / kind
                folder.mkdir(parents=True)
                for i in range(count):
                    rows = [bytes(min(255, max(0, side + drawn.randrange(-20, 20)))
                                  for side in [left] * 6 + [240 - left] * 6) for _ in range(12)]
                    (folder / f"{i}.png").write_bytes(png(rows))
        result = self.learned("data: {kind: pictures, path: set, side: 6}\n")
        found = json.loads(self.call("evaluate", "out", "set", "--json").stdout)
        self.assertEqual(found["held_out"], result["held_out"])
        one = "set/test/dark_right/3.png"
        for asked, count in ((one, 1), ("set/test/dark_left", 10)):
            _, (head, *said) = self.predicted(asked)
            self.assertEqual(head, ["file", "predicted", "p_dark_left", "p_dark_right"])
            self.assertEqual(len(said), count)
        self.assertEqual(self.predicted(one)[1][1][:2], [one, "dark_right"])
        self.refused("predict", "out", "out", says="PNG or JPEG files")


if __name__ == "__main__":
    Cli.starling = str(pathlib.Path(sys.argv[1]).resolve())
    Cli.source = pathlib.Path(sys.argv[2])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
