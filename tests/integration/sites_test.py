#!/usr/bin/env python3
"""Sites write their tables each in its own way, and train one model all the same.

Usage: sites_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: sites, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 8, deadline: 20s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 8, class_weights: balanced}
data: {kind: csv, path: "{host}.csv", test_fraction: 0.5}
evaluation: {threshold: 0.3}
hosts:
"""
SAMPLES = pathlib.Path(__file__).resolve().parent.parent / "deploy/library/state/samples"


def patients(seed, ill_fraction=0.1):
    draw = random.Random(seed)
    ill = [draw.random() < ill_fraction for _ in range(200)]
    return [(round(draw.gauss(82 if one else 70, 10), 1), draw.random() < 0.4, one) for one in ill]


def as_csv(rows, header="weight,smoker,ill", truth=int, unit=1):
    return header + "\n" + "".join(f"{w * unit},{truth(s)},{truth(i)}\n" for w, s, i in rows)


class Sites(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-sites-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def write(self, name, text):
        (self.folder / name).write_text(text, encoding="utf-8")

    def command(self, *words):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def fleet(self):
        addresses = [f"tcp://127.0.0.1:{port}" for port in hosts.free_ports(3)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        return fleet

    def test_hosts_with_other_spellings_formats_and_file_names_train_the_same_model(self):
        rows = {"a": patients(1), "b": patients(2), "c": patients(3, ill_fraction=0)}
        fleet = self.fleet()
        fleet.write(SWARM)
        for name, own in rows.items():
            self.write(f"{name}.csv", as_csv(own))
        wanted = json.loads(self.command("run", "swarm.yaml", "--json", "-").stdout)

        self.write("export.txt", as_csv(rows["a"], "WEIGHT,Smoker,Ill", truth=bool))
        self.write("rows.jsonl", "".join(json.dumps({"weight": w, "smoker": s, "ill": i}) + "\n"
                                         for w, s, i in rows["b"]))
        self.write("patients-2027.csv", as_csv(rows["c"]))
        files = {"a": "export.txt", "b": "rows.jsonl", "c": "patients-2027.csv"}
        for name, file in files.items():
            fleet.flags[name] = ["--data", file, "--report", f"run-{name}"]
        fleet.start()
        self.assertEqual(set(fleet.wait().values()), {0}, fleet.log("a") + fleet.log("c"))
        for name, file in files.items():
            result = fleet.result(name)
            self.assertEqual(result["model_hash"], wanted["model_hash"])
            self.assertNotIn("diagnosis", fleet.log(name))
            judged = self.command("evaluate", f"run-{name}", file, "--held-out", "--json")
            self.assertEqual(json.loads(judged.stdout)["held_out"]["classes"],
                             result["held_out"]["classes"])
        self.assertEqual(fleet.result("a")["held_out"]["positive"]["name"], "true")
        self.assertRegex(self.command("run", "swarm.yaml").stdout,
                         r"class +'1' +AUC 0\.[789]\d\d +average precision")

    def test_a_guest_is_told_that_its_column_is_in_another_unit(self):
        fleet = self.fleet()
        fleet.write(SWARM.replace("nodes: 3", "nodes: 4").replace("max: 8", "max: 1000000")
                    .replace("hosts:", "faults: {work: 20ms}\nhosts:"))
        with open(self.folder / "swarm.yaml", "a", encoding="utf-8") as file:
            file.write("    - {name: guest, nodes: 1, peer: invited by a}\n")
        for seed, name in enumerate(fleet.names):
            self.write(f"{name}.csv", as_csv(patients(seed)))
        self.write("pounds.csv", as_csv(patients(9), "Weight,smoker,ill", unit=2.2046))
        fleet.start()
        self.assertTrue(fleet.wait_for_round("a", 2), fleet.log("a"))
        ticket = self.command("invite", "swarm.yaml", "--key", "a.key").stdout.strip()
        with open(self.folder / "guest.log", "w", encoding="utf-8") as log:
            fleet.running["guest"] = subprocess.Popen(
                [self.starling, "join", ticket, "--data", "pounds.csv"], cwd=self.folder,
                stdout=subprocess.DEVNULL, stderr=log, env=hosts.clean_environment())
        self.assertTrue(fleet.wait_for_line("guest", lambda line: line.startswith("round ")))
        self.assertRegex(fleet.log("guest")[:2000],
                         "guest: 'weight' has another scale.*another unit")
        self.assertNotIn("another unit", fleet.log("a"))

    def test_an_older_checkpoint_keeps_its_split_and_its_spellings(self):
        """sites.checkpoint has format 2; the program that wrote it held out these rows."""
        shutil.copytree(SAMPLES, self.folder, dirs_exist_ok=True)
        self.command("run", "sites.yaml", "--resume", "sites.checkpoint", "--set", "rounds.max=4")
        done = self.command("run", "sites.yaml", "--resume", "sites.checkpoint", "--json", "-")
        self.assertIn("resumes with the checkpoint's split", done.stderr)
        held_out = json.loads(done.stdout)["held_out"]["classes"]
        self.assertEqual([(one["name"], one["examples"]) for one in held_out],
                         [("ASH", 7), ("OAK", 5), ("ash", 5), ("oak", 7)])


if __name__ == "__main__":
    Sites.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
