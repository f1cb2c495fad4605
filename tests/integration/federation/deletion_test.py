#!/usr/bin/env python3
"""Sites confirm deletions, and approved code outlasts them. Usage: deletion_test.py STARLING"""
import contextlib
import sqlite3

import consortium
from consortium import THREE, until

TWO = THREE[:2]
GRANT = {"allow": ["training", "code"], "approve": "automatic"}


class Deletion(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.found(TWO)
        self.join("student", "researcher")
        self.project("heart", "lab,student")
        for site in TWO:
            self.grant(site, {"heart": GRANT})

    def trained(self, *flags):
        self.ends(run := self.submit("--project=heart", *flags))
        return run

    def has_files(self, site, run):
        return bool(list(self.folder.glob(f"{site}/runs/{run}*")))

    def test_a_request_holds_after_its_author_has_left(self):
        run = self.trained()
        self.kill("south")
        self.assertRegex(self.call("federation", "delete", run, "--as=student"),
                         "Confirmed by: north\nNot confirmed by: south")
        self.call("federation", "project", "change", "hub", "heart", "--remove=student")
        self.call("federation", "remove", "hub", "student")
        self.serve("south")
        until(lambda: "Confirmed by: north, south" in self.lab("delete", run))
        self.assertFalse(self.has_files("south", run))
        self.assertEqual([one["by"] for one in self.record("south", "deletion")], ["student"])
        self.join("office", "researcher")
        self.assertIn("not know it as yours",
                      self.call("federation", "delete", run, "--as=office", status=1))

    def test_a_restored_hub_deletes_again_and_tells_a_site_that_was_away(self):
        run = self.trained()
        self.back_up("hub")
        self.kill("south")
        self.assertIn("Confirmed by: north", self.lab("delete", run))
        self.restore("hub")
        self.serve("hub")
        until(lambda: self.state(run).get("error") == "deleted")
        self.serve("south")
        until(lambda: all(self.http(f"runs/{run}/deletion")["receipts"].values()))
        self.assertFalse(self.has_files("south", run))

    def test_a_researcher_can_ask_after_the_operator_has_deleted(self):
        run = self.trained()
        self.assertFalse(self.http(f"runs/{run}/delete", {})["at_sites"])
        self.assertTrue(self.has_files("north", run))
        self.assertIn("Confirmed by: north, south", self.lab("delete", run))
        self.assertFalse(self.has_files("north", run))

    def test_deleted_text_leaves_the_log_once_a_reader_has_ended(self):
        def is_on_disk():
            return any(b"xyzzy" in file.read_bytes()
                       for file in (self.folder / f"hub/federation.sqlite{end}"
                                    for end in ("-wal", "")))

        run = self.trained("--tag=xyzzy")
        with contextlib.closing(sqlite3.connect(self.folder / "hub/federation.sqlite")) as reader:
            reader.execute("BEGIN")
            reader.execute("SELECT count(*) FROM runs").fetchall()
            self.lab("delete", run)
            self.assertTrue(is_on_disk())
        until(lambda: not is_on_disk())

    def test_approved_code_stays_until_it_is_revoked(self):
        script = ("--project=heart", "--script=script.py")
        self.approve(trial := self.submit(*script, file="code.yaml"), *TWO)
        self.ends(trial)
        run = self.submit(*script, "--set=rounds.max=1000000", file="code.yaml")
        self.reaches(run, 2)
        self.assertIn("Confirmed by: north, south", self.lab("delete", trial))
        self.reaches(run, self.state(run)["round"] + 2)
        kept, = self.folder.glob("north/code/*/script.py")
        self.assertEqual(kept.read_text(), (self.folder / "script.py").read_text())
        self.call("site", "revoke", "north", kept.parent.name)
        self.ends(run, "failed", "north: its approval has been withdrawn")
        self.assertFalse(kept.parent.exists())


if __name__ == "__main__":
    consortium.main()
