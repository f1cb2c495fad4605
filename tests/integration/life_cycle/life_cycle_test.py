#!/usr/bin/env python3
"""Every kind of run is killed and stopped, and keeps the guarantees of its life cycle.

Usage: life_cycle_test.py STARLING TRAINER [UNITTEST OPTION]…
The classes are Table, and one for each place. `Hosts -k native` selects one workload at one place,
and `-k native_none_hosts_gossip` one row. Cluster needs `../clusters/engines.py slurm` in front.
"""
import itertools
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import table
from course import Course
from places import PLACES, Rejected
from workloads import WORKLOADS

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/reference/life-cycle.md"


class Case(unittest.TestCase):
    starling = trainer = None

    @classmethod
    def setUpClass(cls):
        cls.listed = json.loads(subprocess.check_output([cls.starling, "config", "--life-cycle"]))


class Table(Case):
    def test_each_pair_of_the_products_values_runs_or_is_rejected(self):
        self.assertCountEqual(self.listed["topologies"],
                              table.TOPOLOGIES + table.OTHER_SPARSE_TOPOLOGIES)
        columns = [self.listed[name] for name in ("workloads", "protections", "places")]
        pairs = {pair for one, other in itertools.combinations([*columns, table.TOPOLOGIES], 2)
                 for pair in itertools.product(one, other)}
        covered = set().union(*(row.pairs() for row in table.ROWS))
        self.assertEqual(covered, pairs - table.REJECTED.keys())
        self.assertLessEqual(table.REJECTED.keys(), pairs)

    def test_each_guarantee_has_its_check(self):
        self.assertCountEqual([f"check_{name}" for name in self.listed["guarantees"]],
                              [name for name in vars(Course) if name.startswith("check_")])

    def test_the_manual_has_the_declared_exceptions_and_no_others(self):
        lines = PAGE.read_text("utf-8").partition("## Exceptions")[2].splitlines()
        cells = [line.strip("| ").split(" | ") for line in lines if line.startswith("| `")]
        self.assertCountEqual(
            [(name.strip("`"), guarantee.lower(), reason)
             for names, guarantee, reason in cells for name in names.split(", ")],
            [(one["of"], one["guarantee"], one["reason"]) for one in self.listed["exceptions"]])


class Rows(Case):
    def place_of(self, row):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="life-cycle-")))
        workload = WORKLOADS[row.workload](row, folder, self.starling, self.trainer)
        place = self.enterContext(PLACES[row.place](workload))
        self.addCleanup(lambda: print(*(f"--- {site.log}\n{site.said()[-1500:]}"
                                        for site in place.sites), sep="\n"))
        return place

    def check_row(self, row):
        excepted = {one["guarantee"] for one in self.listed["exceptions"]
                    if one["of"] in row}
        place = self.place_of(row)
        place.set_up()
        course = Course(place, excepted)
        course.go_through()
        for guarantee in self.listed["guarantees"]:
            if guarantee not in excepted:
                with self.subTest(guarantee):
                    getattr(course, f"check_{guarantee}")()

    def check_rejection(self, row, named):
        place = self.place_of(row)
        with self.assertRaises(Rejected) as rejected:
            place.set_up()
            Course(place, set()).begin()
        self.assertRegex(str(rejected.exception) + "".join(site.said() for site in place.sites),
                         named)
        self.assertFalse([life for site in place.sites for life in site.lives if life])


def rows_at(place):
    """A class with a test for each row of this place."""
    tests = {f"test_{'_'.join(row)}_holds": lambda self, row=row: self.check_row(row)
             for row in table.ROWS if row.place == place}
    for pair, named in table.REJECTED.items():
        if (row := table.row_with(pair)).place == place:
            tests[f"test_{'_'.join(row)}_is_rejected"] = (
                lambda self, row=row, named=named: self.check_rejection(row, named))
    return type(PLACES[place].__name__, (Rows,), tests)


OneProcess, Hosts, Cluster, Federation = map(rows_at, PLACES)

if __name__ == "__main__":
    Case.starling, Case.trainer = (pathlib.Path(sys.argv.pop(1)).resolve() for _ in range(2))
    unittest.main(buffer=True, verbosity=2)
