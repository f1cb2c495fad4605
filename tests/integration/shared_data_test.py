#!/usr/bin/env python3
"""Hosts compare the data that they take for one copy. If it differs, it is each host's own.

Usage: shared_data_test.py STARLING [UNITTEST OPTION]…
"""
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: three, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 30, deadline: 20s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 4}
data: {kind: csv, path: patients.csv, label: y}
hosts:
"""
DIFFER = "the hosts' data differ"
SAVING = ("--set=checkpoint.every=1", "--set=rounds.max=4")


def patients(mean_age: int, rows: int = 200) -> str:
    """Whoever is older than 58 is ill."""
    draw = random.Random(mean_age)
    ages = [round(draw.gauss(mean_age, 12)) for _ in range(rows)]
    return "age,b,y\n" + "".join(f"{age},{draw.random():.2f},{'ill' if age > 58 else 'well'}\n"
                                 for age in ages)


class SharedData(unittest.TestCase):
    starling = ""

    def fleet_with(self, *tables: str, swarm: str = SWARM) -> hosts.Fleet:
        """Each host has a folder with its patients.csv, unless its table is empty."""
        scratch = tempfile.TemporaryDirectory(prefix="starling-shared-data-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(len(tables))]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        for name, table in zip(fleet.names, tables):
            (self.folder / name).mkdir()
            if table:
                (self.folder / name / "patients.csv").write_text(table, encoding="utf-8")
            fleet.flags[name] = [f"--set=data.path={name}/patients.csv", f"--report={name}/out",
                                 f"--set=checkpoint.path={name}/state"]
        fleet.write(swarm)
        return fleet

    def ended(self, fleet: hosts.Fleet, *names: str) -> set[str]:
        """Returns the hashes of the models."""
        ended = fleet.wait(*names)
        logs = "".join(f"\n{name}:\n{fleet.log(name)[-1500:]}" for name in ended)
        self.assertEqual(set(ended.values()), {0}, f"{ended}{logs}")
        return {fleet.result(name)["model_hash"] for name in ended}

    def trained(self, fleet: hosts.Fleet, *flags: str) -> set[str]:
        fleet.forget()
        fleet.start(more=flags)
        return self.ended(fleet)

    def resumed(self, fleet: hosts.Fleet) -> None:
        fleet.forget()
        for name in fleet.names:
            fleet.start(name, more=("--set=checkpoint.every=1", f"--resume={name}/state"))

    def call(self, *words: str) -> str:
        return subprocess.run([self.starling, *words], cwd=self.folder, check=True, text=True,
                              capture_output=True, env=hosts.clean_environment()).stdout

    def test_equal_copies_are_divided_as_in_one_process(self):
        table = patients(58)
        fleet = self.fleet_with(table, table.replace("\n", "\r\n"), table)
        model, = self.trained(fleet)
        self.assertIn(model, self.call("run", "swarm.yaml", "--set=data.path=a/patients.csv",
                                       "--quiet", "--json", "-"))
        self.assertNotIn("differ", fleet.log("a"))

    def test_tables_of_one_name_give_the_model_of_a_table_for_each_host(self):
        fleet = self.fleet_with(patients(45), patients(70), patients(45))
        models = self.trained(fleet)
        (self.folder / "new.csv").write_text("age,b\n46,0.5\n70,0.5\n", encoding="utf-8")
        for name in fleet.names:
            self.assertIn(DIFFER, fleet.log(name))
            said = self.call("predict", f"{name}/out", "new.csv")
            self.assertRegex(said.split("\n", 1)[1], "(?s)well.*ill")
        self.assertEqual(self.trained(fleet, "--set=data.path={host}/patients.csv"), models)

    def test_the_path_and_the_label_are_enough_for_tables_in_any_dialect(self):
        german = patients(70).replace(",", ";").replace(".", ",")
        fleet = self.fleet_with(patients(45), german, patients(20, rows=40).replace(",", "\t"),
                                swarm="swarm: {nodes: 3}\n"
                                      "data: {kind: csv, path: patients.csv, label: y}\nhosts:\n")
        self.trained(fleet)
        (self.folder / "new.csv").write_text("age,b\n46,0.5\n70,0.5\n", encoding="utf-8")
        said, = {self.call("predict", f"{name}/out", "new.csv") for name in fleet.names}
        self.assertRegex(said, "\nwell,.*\nill,")

    def test_a_host_with_one_class_and_a_coordinator_without_a_table_take_part(self):
        fleet = self.fleet_with("", patients(58), patients(58), patients(10, rows=40))
        fleet.nodes["a"], fleet.roles["a"] = 0, "coordinator"
        fleet.write(SWARM.replace("mesh", "star"))
        self.assertEqual(len(self.trained(fleet)), 1)
        self.assertIn(DIFFER, fleet.log("b"))

    def test_a_difference_behind_a_relay_host_reaches_all(self):
        fleet = self.fleet_with(patients(58), patients(58), patients(70),
                                swarm=SWARM.replace("mesh", "star") + "  through_root: true\n")
        self.assertEqual(len(self.trained(fleet)), 1)
        self.assertIn(DIFFER, fleet.log("b"))

    def test_a_table_that_no_run_could_use_is_rejected_without_waiting(self):
        fleet = self.fleet_with("age,b\n1,2\n", "", "", swarm=SWARM + "  start_within: 1h\n")
        fleet.start("a", "b")
        self.assertEqual(fleet.wait(), {"a": 2, "b": 2})

    def test_a_resumed_run_goes_on_as_it_began(self):
        for tables in [patients(58)] * 3, [patients(45), patients(70), patients(58)]:
            fleet = self.fleet_with(*tables)
            whole = self.trained(fleet)
            self.trained(fleet, *SAVING)
            self.resumed(fleet)
            self.assertEqual(self.ended(fleet), whole)

    def test_a_copy_that_has_changed_since_the_checkpoint_is_rejected(self):
        fleet = self.fleet_with(*[patients(58)] * 3,
                                swarm=SWARM + "  start_within: 5s\n  return_within: 1s\n")
        self.trained(fleet, *SAVING)
        (self.folder / "c/patients.csv").write_text(patients(70), encoding="utf-8")
        self.resumed(fleet)
        self.assertEqual(fleet.wait("c"), {"c": 1})
        self.assertEqual(len(self.ended(fleet, "a", "b")), 1)
        self.assertIn("host c was rejected: its settings differ in the data",
                      fleet.result("a")["warnings"])

    def test_a_late_host_follows_what_the_others_have_found(self):
        swarm = SWARM.replace("max: 30", "max: 1000000, quorum: 0.6") + "  start_within: 3s\n"
        for second, late, expected in (
                (58, 58, "round "), (70, 45, "round "), (58, 70, "is rejected: its data differ")):
            with self.subTest(second=second, late=late):
                fleet = self.fleet_with(patients(58), patients(second), patients(late),
                                        swarm=swarm + "  finish_within: 1s\n")
                fleet.start("a", "b", more=("--set=faults.work=20ms",))
                self.assertTrue(fleet.wait_for_round("a", 2), fleet.log("a"))
                fleet.start("c", more=("--set=faults.work=20ms",))
                self.assertTrue(fleet.wait_for_line("c", lambda line: expected in line),
                                fleet.log("c"))
                self.assertEqual(DIFFER in fleet.log("c"), second != 58)
                fleet.close()

    def test_a_private_run_does_not_compare_and_must_say_whose_the_data_are(self):
        fleet = self.fleet_with(*[patients(58)] * 3, swarm=(
            "privacy: {epsilon: 8, classes: [ill, well], columns: "
            "[{name: age, mean: 58, deviation: 12}, {name: b, mean: 0.5, deviation: 1}]}\n"
            + SWARM))
        fleet.start("a")
        self.assertEqual(fleet.wait("a"), {"a": 2})
        self.assertIn("the swarm file must say whose they are", fleet.log("a"))
        self.trained(fleet, "--set=rounds.max=2", "--set=data.partition.kind=iid")
        self.assertIn("a private run does not compare the hosts' data", fleet.log("a"))


if __name__ == "__main__":
    SharedData.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
