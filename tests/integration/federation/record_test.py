#!/usr/bin/env python3
"""A site's record decides, also after a restore. Usage: record_test.py STARLING"""
import concurrent.futures
import contextlib
import hashlib
import json
import re
import sqlite3

import consortium
from consortium import FORMULA, ROOT, THREE, until

TWO = THREE[:2]
GRANT = {"allow": ["training", "statistics", "code"], "approve": "automatic"}
SCRIPT = ("--script=script.py", "--project=heart")
DATA = ROOT / "examples/hospitals/data"


class Record(consortium.Consortium):
    def with_heart(self, **grant):
        self.found(TWO)
        self.project("heart", "lab")
        for site in TWO:
            self.grant(site, {"heart": {**GRANT, **grant}})

    def head_at_hub(self):
        head = self.http("sites")["sites"][0].get("record_head")
        self.assertIsNone(head, "only the site itself may see it")
        with contextlib.closing(sqlite3.connect(self.folder / "hub/federation.sqlite")) as store:
            heads = [json.loads(offer)["record_head"]
                     for offer, in store.execute("SELECT offer FROM offers")]
        key = json.loads((self.folder / "north/record/tree-heads.json").read_text())
        return max(json.loads(one["statement"])["size"] for one in heads
                   if one and one["key"] in json.dumps(key))

    def copy_north(self):
        self.kill("north")
        self.back_up("north")
        self.urls["north"] = self.serve("north")

    def restore_north(self, last):
        """Once the hub knows of the latest entry of that type."""
        index = self.record("north", last)[-1]["index"]
        until(lambda: self.head_at_hub() > index)
        self.restore("north")
        self.assertRegex(self.call("site", "check", "north", status=1), "decisions +FAILED")
        self.assertIn("serve the site first", self.call("site", "reconcile", "north", status=2))
        self.urls["north"] = self.serve("north")
        self.logged("north", "the record lacks decisions")

    def test_a_restored_site_runs_nothing_and_trusts_no_approval_or_token_of_its_backup(self):
        self.with_heart()
        self.approve(first := self.submit(*SCRIPT, file="code.yaml"), *TWO)
        self.ends(first)
        token = self.call("site", "steward", "add", "north", "anna")
        self.call("site", "steward", "add", "north", "ben")
        self.copy_north()
        code = self.call("site", "approvals", "north").splitlines()[-1].split()[0]
        self.call("site", "revoke", "north", code, "--steward=ben")
        self.call("site", "steward", "remove", "north", "anna")
        self.restore_north("steward")

        again, plain = self.submit(*SCRIPT, file="code.yaml"), self.submit()
        for _ in range(2):
            for run in again, plain:
                until(lambda: "north: its folder was restored" in self.state(run)["reason"])
            self.http("/api/v1/site", at="north", token=token)
            self.assertEqual(self.status, 401)
            self.assertIn("site reconcile", self.http("/api/v1/site", at="north"))
            self.kill("north")
            self.urls["north"] = self.serve("north")
        self.assertIn("new token", self.call("site", "reconcile", "north", "--reason=disk lost"))
        self.ends(plain)
        until(lambda: self.state(again)["reason"] == "north: awaits approval")
        self.assertEqual((len(self.record("north", "gap")),
                          [one["reason"] for one in self.record("north", "reconciliation")]),
                         (1, ["disk lost"]))
        self.assertIn("that this folder lacks", self.call("site", "log", "north"))
        self.call("site", "approve", "north", again, "--steward=ben")
        self.ends(again)
        self.kill("north")
        self.serve("north")
        self.ends(self.submit())
        self.assertRegex(self.call("site", "check", "north"), "decisions +ok")

    def test_a_decision_names_the_state_that_it_saw_and_the_one_that_it_contradicts(self):
        self.found(TWO, approve="manual")
        run, other = self.submit(), self.submit()
        until(lambda: len(json.loads(self.http("/api/v1/site/page", at="north"))["requests"]) == 2)
        cards = json.loads(self.http("/api/v1/site/page", at="north"))["requests"]
        self.assertEqual([one["runs"][0][:12] for one in cards], [run, other])
        path = f"/api/v1/site/runs/{run}/approve"
        for body, status in ({"seen": cards[1]["seen"]}, 409), ({"overrule": "1"}, 400):
            self.http(path, body, at="north")
            self.assertEqual(self.status, status)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda _: self.call("site", "approve", "north", run), range(4)))
        approval, = self.record("north", "approval")

        said = self.call("site", "deny", "north", other, run, status=1)
        self.assertIn(f"run {run} was approved by {approval['by']} on ", said)
        flag = re.search(r"--overrule \d+", said)[0].split()
        self.assertEqual((flag[1], self.record("north", "denial")), (str(approval["index"]), []))
        self.call("site", "deny", "north", run, *flag)
        self.assertIn("was already denied", self.call("site", "deny", "north", run))
        denial, = self.record("north", "denial")
        self.ends(run, "denied")
        self.call("site", "approve", "north", run, *flag, status=1)
        self.assertIn(f"[{denial['index']}]", self.http(path, {}, at="north"))
        self.assertEqual(self.status, 409)
        self.http(path, {"overrule": [denial["index"]]}, at="north")
        self.assertEqual((self.status, len(self.record("north", "approval"))), (200, 2))

    def test_a_restored_site_does_not_list_a_denied_run_as_waiting(self):
        self.found(TWO, approve="manual")
        denied, approved = self.submit(), self.submit()
        self.approve(approved, "north")
        until(lambda: denied in self.call("site", "pending", "north"))
        self.copy_north()
        self.call("site", "deny", "north", denied)
        self.ends(denied, "denied")
        self.restore_north("denial")
        until(lambda: denied not in self.call("site", "pending", "north"))
        self.assertIn(approved, self.call("site", "pending", "north"))
        self.call("site", "deny", "north", approved)  # the gap has ended its approval
        self.call("site", "reconcile", "north")
        self.assertIn("No run awaits approval", self.call("site", "pending", "north"))

    def test_a_project_does_not_spend_its_share_twice(self):
        self.with_heart(epsilon=3.5)
        self.grant("south", {"heart": GRANT})
        self.copy_north()
        self.ends(self.submit("--project=heart", file="private.yaml"))
        self.restore_north("release")
        self.assertIn("had epsilon 0", self.call("site", "reconcile", "north"))
        self.ends(self.submit("--project=heart", file="private.yaml"), "denied",
                  "north: with its earlier runs, the project would exceed its share")

    def test_another_site_shows_a_restore_that_the_hub_has_forgotten(self):
        self.with_heart(epsilon=3.5)
        self.grant("south", {"heart": GRANT})
        self.copy_north()
        self.back_up("hub")
        self.ends(self.submit("--project=heart", file="private.yaml"))
        until(lambda: any("north" in file.read_text()
                          for file in self.folder.glob("south/spending.json")))
        for name in "north", "hub":
            self.restore(name)
        self.urls = {name: self.serve(name) for name in ("hub", "north")}
        self.logged("north", "the record lacks decisions")
        run = self.submit("--project=heart", "--sites=north,south", file="private.yaml")
        until(lambda: run in self.call("site", "pending", "north"))
        self.http(f"/api/v1/site/runs/{run}/approve", {}, at="north")
        self.assertEqual(self.status, 403)
        self.assertIn("has no stewards", self.call("site", "reconcile", "north"))
        self.ends(run, "denied", "north: with its earlier runs, the project would exceed its share")

    def test_the_decisions_of_earlier_releases_move_into_the_record(self):
        self.unpack("projects")
        west = self.folder / "west"
        run = next(west.glob("runs/*")).name
        token, denied = "0123456789abcdef", "d" * 40
        (west / "stewards/anna").write_text(hashlib.sha256(token.encode()).hexdigest())
        (west / "denied").mkdir(exist_ok=True)
        (west / "denied" / denied).write_text("no ethics vote")
        (west / "approved" / f"code-{'c' * 64}.@heart.patients").write_text(f"{run}\n1000\nanna\n")
        before = (west / "record/audit-log.jsonl").read_text()
        for is_migrated in False, True:
            self.assertEqual(self.call("site", "steward", "list", "west").split(),
                             ["anna", "dr-west"])
            self.assertRegex(self.call("site", "approvals", "west"),
                             f"c{{12}} +heart +patients +{run[:12]} +anna")
            self.assertEqual((west / "record/audit-log.jsonl").read_text() != before, is_migrated)
            if not is_migrated:
                self.configure("west")
                self.urls = {name: self.serve(name) for name in ("hub", "west")}
        until(lambda: "no ethics vote" in self.http("/api/v1/site", at="west", token=token))
        migration, = self.record("west", "migration")
        self.assertEqual(migration["denied"], {denied: "no ethics vote"})
        self.assertFalse(any((west / name).exists() for name in ("approved", "denied", "stewards")))
        self.call("site", "revoke", "west", "c" * 12, "--steward=anna")
        (west / "approved").mkdir()
        (west / "approved" / f"code-{'c' * 64}.@heart.patients").touch()
        self.assertIn("No code", self.call("site", "approvals", "west"))
        self.call("verify", "west", "--witness-dir=result")

    def test_a_record_of_version_2_opens(self):
        self.unpack("record2")
        self.assertEqual(self.call("site", "steward", "list", "north").splitlines(),
                         ["anna (needs a new token)", "ben"])
        self.assertEqual(len(self.call("site", "approvals", "north").splitlines()), 2)
        self.urls = {"hub": self.serve("hub")}
        deleted, = self.record("north", "deletion")
        self.assertRegex(self.lab("delete", deleted["run"]),
                         "Confirmed by: north\nNot confirmed by: south")

    def test_a_statistic_of_too_few_sites_does_not_leave(self):
        self.found(minimum_sites=1)
        self.configure("south", minimum_sites=3)
        (self.folder / "west/few.csv").write_text(
            "".join((DATA / "west.csv").read_text().splitlines(True)[:4]))
        self.configure("west", {"path": "few.csv"}, minimum_sites=1)
        words = ("program", "run", *FORMULA, "--sit-out", "--data=patients", "--as=lab")
        said = self.call(*words, "--report=withheld", status=1)
        self.assertIn("north: fewer sites have contributed", said)
        self.assertFalse(list(self.folder.glob("withheld/*")) + self.record("north", "release"))
        self.grant("south", {}, minimum_sites=2)
        self.assertIn("weight", self.call(*words))

    def test_masks_that_do_not_fit_a_program_are_rejected_at_submission(self):
        self.found(approve="manual")
        for flags, cause in ((["--by-site"], "--by-site does not work"),
                             (["--where", 'site() != "west"'], "uses site()"),
                             (["--sites=north,south"], "three or more sites")):
            self.assertIn(cause, self.call("program", "run", *FORMULA, *flags, "--data=patients",
                                           "--as=lab", "--set=secure_aggregation.enabled=true",
                                           status=2))
        self.assertEqual(self.http("runs")["runs"], [])

    def test_data_sets_with_the_same_rows_or_database_have_one_budget_the_lowest(self):
        self.found(["north"], minimum_sites=1)
        rows = (DATA / "north.csv").read_text().splitlines()
        (self.folder / "north/most.csv").write_text("\n".join(rows[:-20]))
        with contextlib.closing(sqlite3.connect(self.folder / "north/all.db")) as store, store:
            store.execute(f"CREATE TABLE t ({rows[0]})")
            store.executemany(f"INSERT INTO t VALUES ({','.join('?' * len(rows[0].split(',')))})",
                              [[float(cell) if cell[:1].isdigit() else cell or None
                                for cell in row.split(",")] for row in rows[1:]])
        (self.folder / "north/one.sql").write_text("-- database: all.db\nSELECT * FROM t")
        (self.folder / "north/two.sql").write_text(
            "-- database: ./all.db\nSELECT * FROM t WHERE age > 30")
        self.grant("north", {}, minimum_sites=1, more={"datasets": {
            "whole": {"path": str(DATA / "north.csv"), "epsilon": 3.5},
            "most": {"path": "most.csv", "epsilon": 10},
            "one": {"path": "one.sql", "epsilon": 3.5},
            "two": {"path": "two.sql", "epsilon": 3.5}}})
        for first, second in ("most", "most"), ("one", "two"):
            self.ends(self.submit(f"--data={first}", file="private.yaml"))
            self.ends(self.submit(f"--data={second}", file="private.yaml"), "denied", "of 3.5")


if __name__ == "__main__":
    consortium.main()
