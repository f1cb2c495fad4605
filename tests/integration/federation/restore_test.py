#!/usr/bin/env python3
"""Restarts, restored backups and sites that leave. Usage: restore_test.py STARLING"""
import json
import random
import shutil

import consortium
from consortium import ROOT, THREE, free_ports, until

ENDLESS = ("--set=rounds.max=1000000", "--set=strategy.local_steps=500")


def random_labels(seed, rows):
    draw = random.Random(seed)
    return "".join(",".join(f"{draw.gauss(0, 1):.3f}" for _ in range(20))
                   + draw.choice([",ill\n", ",well\n"]) for _ in range(rows))


def signed_sizes(heads):
    """The numbers of records that a host has cosigned for each of the others."""
    return [int(one["note"].split("\n")[1]) for one in json.loads(heads.read_text())["witnessed"]]


class Restore(consortium.Consortium):
    def spent(self, name):
        site, = (one for one in self.http("sites")["sites"] if one["name"] == name)
        return site["datasets"]["patients"]["spent"]

    def test_a_private_run_tells_the_truth_after_a_site_and_the_hub_are_restored(self):
        sites, policy = (*THREE, "yard"), {"researchers": ["lab", "student"]}
        table = self.folder / "yard.csv"
        shutil.copy(ROOT / "examples/hospitals/data/north.csv", table)
        self.found(sites, data={"epsilon": 4}, **policy)
        self.configure("yard", {"epsilon": 4, "path": str(table)}, **policy)
        self.join("student", "researcher")
        self.back_up("south")
        run = self.submit("--set=rounds.max=300", file="private.yaml")
        self.reaches(run, 1)
        self.back_up("hub")
        self.call("federation", "remove", "hub", "student")
        until(lambda: "removed" in (self.folder / "west/roster.json").read_text()
              and (self.folder / "west/spending.json").read_text().count("south") > 0
              if (self.folder / "west/spending.json").exists() else False)
        self.restore("south")
        self.restore("hub")
        with open(table, "a") as file:
            file.writelines(table.read_text().splitlines(keepends=True)[1:6])
        self.serve("hub")
        self.serve("south")
        until(lambda: "south: its folder was restored" in self.state(run)["reason"])
        self.assertIn("site reconcile", self.call("site", "check", "south", status=1))
        self.assertIn("had epsilon 0", self.call("site", "reconcile", "south"))
        found = self.verified(run)
        print(json.dumps(found, indent=1))
        self.assertEqual(found["result_signers"], list(sites))
        self.assertIn("south: its folder was restored", str(found["notes"]))
        self.assertNotIn("evidence", str(found["notes"]))
        self.assertIn("yard: its rows, or their scaling, have changed", str(found["notes"]))
        self.assertLessEqual(found["figures"]["epsilon"], 4)
        self.assertTrue(all(2 < self.spent(name) <= 4 for name in sites))
        self.assertIn("not in the roster",
                      self.call("federation", "submit", "private.yaml", "--as=student", status=1))
        self.ends(self.submit(file="private.yaml"), "denied", "privacy budget")

    def test_a_site_that_is_restored_to_an_earlier_round_is_not_accused(self):
        self.found()
        run = self.submit("--set=rounds.max=900", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.kill("south")
        self.back_up("south")
        self.serve("south")
        heads, = self.folder.glob("north/runs/*/report/tree-heads.json")
        log, = self.folder.glob("south.copy/runs/*/report/audit-log.jsonl")
        lost = len(log.read_text().splitlines())
        until(lambda: min(signed_sizes(heads)) > lost + 20)
        self.restore("south")
        self.serve("south")
        until(lambda: "south: its folder was restored" in self.state(run)["reason"])
        self.call("site", "reconcile", "south")
        found = self.verified(run)
        self.assertEqual(found["result_signers"], list(THREE))
        self.assertIn("south: its folder was restored", str(found["notes"]))
        self.assertNotIn("evidence", str(found["notes"]))
        report, = self.folder.glob("south/runs/*/report")
        self.assertEqual(len(list(report.glob("audit-log.before-*.jsonl"))), 1)
        self.call("verify", report)

    def test_a_restored_hub_learns_of_members_stops_and_results(self):
        self.found(["north", "south"], researchers=["lab", "student"])
        self.join("student", "researcher")
        stopped = self.submit(*ENDLESS)
        self.reaches(stopped, 1)
        self.back_up("hub")
        self.lab("stop", stopped)
        self.join("late", "researcher")
        later = self.submit()
        self.ends(later)
        self.restore("hub")
        self.call("federation", "remove", "hub", "student")
        self.serve("hub")
        self.ends(stopped, "stopped", "before the hub was restored")
        # The first site's result finishes the run; the other's is added when it has reconnected.
        until(lambda: len(self.state(later).get("results", ())) == 2)
        self.assertEqual(self.verified(later)["result_signers"], ["north", "south"])
        self.call("federation", "runs", "--as=late")
        self.call("federation", "runs", "--as=student", status=1)
        self.lab("resume", stopped)
        self.reaches(stopped, 1)

    def test_a_table_that_grows_holds_out_no_row_that_was_trained_on(self):
        self.found(["north", "south"])
        header = ",".join(f"x{i}" for i in range(20)) + ",heart\n"
        for name in "north", "south":
            (self.folder / name / "own.csv").write_text(header + random_labels(name, 200))
            self.configure(name, {"path": "own.csv", "factors": {}})
        run = self.submit_stored("--set=model.layers=[auto,128,auto]", "--set=rounds.max=900",
                                 "--set=strategy.local_steps=100", "--set=checkpoint.every=1",
                                 "--set=strategy.learning_rate=0.05")
        self.reaches(run, 200)
        self.kill("south")
        self.assertEqual(self.state(run)["state"], "running")
        with open(self.folder / "south/own.csv", "a") as file:
            file.write(random_labels("new", 5))
        self.serve("south")
        found = self.verified(run)
        self.assertEqual(found["figures"]["examples"], 80)
        self.assertLess(found["figures"]["accuracy"], 0.68)
        self.assertIn("south: its rows, or their scaling, have changed", str(found["notes"]))

    def test_a_model_on_one_site_s_disk_is_delivered(self):
        self.found()
        run = self.submit("--set=rounds.max=40")
        self.ends(run)
        for name in THREE:
            self.kill(name)
            folder, = self.folder.glob(f"{name}/runs/{run}*")
            (folder / "result.json").unlink()
            if name != "south":
                shutil.rmtree(folder / "report")
        with self.tampering() as records:
            records[run]["order"]["state"] = "running"
        for name in THREE:
            self.serve(name)
        found = self.verified(run)
        self.assertEqual((found["result_signers"], found["figures"]["rounds"]), (["south"], 40))
        self.assertIn("interrupted after they had signed", str(found["notes"]))

    def test_a_run_goes_on_with_its_minimum_when_the_first_site_is_removed(self):
        self.found()
        run = self.submit("--set=rounds.max=300", "--set=strategy.local_steps=300", "--minimum=2")
        self.reaches(run, 3)
        self.call("federation", "remove", "hub", "north")
        found = self.verified(run)
        self.assertEqual(found["result_signers"], ["south", "west"])
        self.assertIn("north took part only in the earlier rounds", found["notes"])

    def test_a_run_waits_for_a_data_file_and_members_follow_the_hub(self):
        self.found(["north", "south"])
        self.configure("south", {"path": "late.csv"})
        run = self.submit()
        until(lambda: self.state(run)["reason"] == "south: waits for the file of its data set")
        for name in list(self.processes):
            self.kill(name)
        shutil.copy(ROOT / "examples/hospitals/data/south.csv", self.folder / "south/late.csv")
        address = f"127.0.0.3:{free_ports(1)[0]}"
        (self.folder / "moved").write_text(
            self.call("federation", "move", "hub", "--address", address))
        self.assertIn("not a notice",
                      self.call("federation", "follow", "lab.ticket", "lab", status=2))
        for name in "lab", "north", "south":
            self.call("federation", "follow", "moved", name)
        self.urls = {name: self.serve(name) for name in ("hub", "north", "south")}
        self.verified(run)


if __name__ == "__main__":
    consortium.main()
