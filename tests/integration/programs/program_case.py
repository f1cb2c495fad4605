"""What the tests of `starling program` share."""
import csv
import io
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[3]
NO_CELL_RULE = ("--smallest-cell", "0")


class ProgramCase(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-program-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def call(self, *words, status=0, stdin=""):
        done = subprocess.run([self.starling, *map(str, words)], cwd=self.folder, text=True,
                              check=False, capture_output=True, timeout=600, input=stdin,
                              env={**os.environ, "OPENBLAS_NUM_THREADS": "1"})
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        return done

    def write_table(self, name, rows, **dialect):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        with path.open("w", newline="", encoding="utf-8") as file:
            writer = csv.DictWriter(file, list(rows[0]), **dialect)
            writer.writeheader()
            writer.writerows(rows)

    def write_sites(self, rows, count=3):
        """Deals the rows, which are dicts, to the tables of the folder `sites`."""
        for site in range(count):
            self.write_table(f"sites/s{site}.csv", rows[site::count])

    def fit(self, *words, status=0):
        """Runs a program on the folder `sites`, and returns what it wrote to out.json."""
        self.call("program", "run", *words, "--data", "sites", "--json", "out.json", status=status)
        return json.loads((self.folder / "out.json").read_text(encoding="utf-8"))

    def predict(self, table):
        return list(csv.DictReader(io.StringIO(self.call("predict", "out.json", table).stdout)))


def column(table, name):
    return [row[name] for row in table]


def main():
    ProgramCase.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
