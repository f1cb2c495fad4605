#!/usr/bin/env python3
"""Projects, the sites' records, and deletion. Usage: projects_test.py STARLING"""
import contextlib
import json
import os
import shutil
import sqlite3

import consortium
from consortium import FORMULA, ROOT, THREE, until

AUTOMATIC = {"allow": ["training", "statistics"], "approve": "automatic"}
ENDLESS = "--set=rounds.max=1000000"
A_MOMENT = 1e-6  # of a day
OF_THE_SITE = {"site.yaml", "member.json", "member.key", "member.key.pub", "ca.pem", "token",
               "metrics.token", "roster.json", "rosters.json", "roster.lock", "serve.lock",
               "record.lock", "pins.json", "pending.json", "spending.json"}


class Projects(consortium.Consortium):
    def act(self, who, *words, **options):
        return self.call("federation", *words, "--as", who, **options).strip()

    def with_heart(self, sites=THREE[:2], **grant):
        self.found(sites)
        self.join("student", "researcher")
        self.project("heart", "lab,student", "Risk after surgery", "--until=2999-06-30")
        for site in sites:
            self.grant(site, {"heart": {**AUTOMATIC, **grant}})

    def remains(self, site):
        # The site may be deleting: os.walk skips a folder that disappears while it is listed.
        return {entry.name for entry in (self.folder / site).iterdir()
                if entry.is_file() or any(files for _, _, files in os.walk(entry))} - OF_THE_SITE

    def test_two_projects_share_three_sites_and_each_record_tells_the_story(self):
        self.with_heart(THREE)
        self.join("office", "researcher")
        self.project("census", "office", "Count patients")
        grants = {"heart": {"allow": ["code"], "approve": "automatic"},
                  "census": {"allow": ["statistics"], "approve": "automatic"}}
        for site in THREE:
            self.grant(site, grants, researchers=[])
            self.call("site", "steward", "add", site, f"dr-{site}")
        printed = self.call("program", "run", *FORMULA, "--data=patients", "--as=office",
                            "--project=census")
        self.assertNotIn("other settings", printed + self.said)
        script = ("submit", "code.yaml", "--script=script.py")
        self.ends(self.act("office", *script, "--project=census", "--sites=north,west"), "denied",
                  "code is not in policy.projects.census.allow")
        self.assertIn("not a member", self.act("office", *script, "--project=heart", status=2))

        first = self.act("student", *script, "--project=heart")
        for site in THREE:
            until(lambda: "Risk after surgery" in self.call("site", "pending", site))
            self.assertIn("who decides", self.call("site", "approve", site, first, status=2))
            self.call("site", "approve", site, first, f"--steward=dr-{site}", "--reason=vote 17")
        before = self.verified(first)["figures"]["loss"]
        self.kill("south")
        self.serve("south")
        second = self.act("lab", "extend", first, "--rounds=5")
        whole = self.act("lab", "repeat", first, "--set=rounds.max=15")
        self.assertLess(after := self.verified(second)["figures"]["loss"], before)
        self.assertEqual(self.verified(whole)["figures"]["loss"], after)
        self.assertNotIn(first, self.act("office", "runs"))
        self.assertIn("not a member", self.act("office", "fetch", first, "out", status=1))

        for site in THREE:
            code = self.call("site", "approvals", site).splitlines()[-1].split()[0]
            self.call("site", "revoke", site, code, f"--steward=dr-{site}", "--reason=done")
        again = self.act("student", "repeat", first)
        until(lambda: self.state(again)["reason"] == "north, south, west: awaits approval")
        self.call("federation", "project", "change", "hub", "heart", "--until=2020-01-01")
        self.ends(again, "denied", "has ended on 2020-01-01")
        self.assertIn("has ended", self.act("lab", "repeat", first, status=1))
        for site in THREE:
            self.grant(site, grants, researchers=[], retention_days=A_MOMENT)
            until(lambda: self.remains(site) == {"record"})
            self.kill(site)
            self.assertRegex(told := self.call("site", "log", site, "--project=heart"),
                             f"(?s)student asks .* on patients, for: Risk after surgery.*dr-{site}"
                             f".* approves code {code} on patients.*: vote 17.*in isolation.*"
                             r"10 rounds.*model.safetensors \(\d+ bytes.*revokes code.*: done.*"
                             "has ended.*retention_days deletes")
            self.assertNotIn("office asks", told)
            self.assertRegex(self.call("site", "log", site, "--project=census"),
                             "(?s)office asks for \"glm pressure ~ age.*the sums ")
            self.call("verify", site, "--witness-dir", whole)

    def test_a_site_narrows_by_person_and_data_set_and_stops_what_it_withdraws(self):
        self.with_heart(people={"student": {"allow": ["statistics"]}}, members="manual")
        self.ends(self.act("student", "submit", "swarm.yaml", "--project=heart"), "denied",
                  "training is not in policy.projects.heart.people.student.allow")
        self.ends(self.act("student", "submit", "swarm.yaml"), "denied", "policy.researchers")
        run = self.submit("--project=heart")
        self.approve(run, "north", "south")
        self.ends(run)
        run = self.submit("--project=heart", ENDLESS)  # the member is approved by now
        self.reaches(run, 1)
        self.grant("south", {"heart": {**AUTOMATIC, "datasets": []}})
        self.ends(run, "failed", "south: it has no data set patients in policy.projects.heart")
        self.assertIn("policy.projects.heart.datasets: [] (was [patients])",
                      self.call("site", "log", "south"))
        self.assertIn("approves the member lab", self.call("site", "log", "south", "--run", run))
        self.assertIn("the members [lab, student]", self.call("site", "log", "south"))
        self.assertIn("no entry", self.call("site", "log", "south", "--project=hart", status=2))
        self.grant("south", {"heart": {**AUTOMATIC, "people": {"studnet": {"allow": []}}}})
        self.ends(self.submit("--project=heart"), "denied", "a name that is not in the roster")

    def test_results_belong_to_the_project_and_outlive_a_key(self):
        self.with_heart()
        shared, own = self.submit("--project=heart"), self.submit()
        self.ends(shared), self.ends(own)
        self.call("federation", "remove", "hub", "lab")
        shutil.rmtree(self.folder / "lab")
        self.act("student", "fetch", shared, "theirs")
        self.call("verify", "theirs", "--signer", self.signer)
        self.assertIn("belongs to lab", self.act("student", "fetch", own, "no", status=1))
        self.join("lab", "researcher")
        self.verified(shared), self.verified(own)
        run = self.act("student", "repeat", shared, ENDLESS)
        self.assertIn("stopped", self.lab("stop", run))
        self.call("federation", "project", "change", "hub", "heart", "--remove=student")
        self.assertIn("not a member", self.act("student", "logs", run, status=1))

    def test_a_project_s_share_and_a_renamed_table_keep_what_they_have_spent(self):
        self.with_heart(epsilon=5)
        self.ends(self.submit("--project=heart"), "denied", "only in trainings with privacy")
        self.ends(self.submit("--project=heart", file="private.yaml"))
        for site in THREE[:2]:
            self.kill(site)
            self.serve(site)
        self.ends(self.submit("--project=heart", file="private.yaml"), "denied", "its share")
        rows = (ROOT / "examples/hospitals/data/north.csv").read_text().splitlines()
        (self.folder / "north/new.csv").write_text("\r\n".join([*rows[:-9], "1" + rows[1]]))
        self.grant("north", {}, more={"datasets": {
            "renamed": {"path": "new.csv", "epsilon": 3.5},
            "other": {"path": str(ROOT / "examples/hospitals/data/west.csv")}}}, minimum_sites=1)
        offered = self.http("sites")["sites"][0]["datasets"]
        self.assertEqual((offered["renamed"]["spent"] > 2.5, offered["other"]["spent"]), (True, 0))
        self.ends(self.submit("--data=renamed", file="private.yaml"), "denied", "privacy budget")

    def test_a_site_warns_if_its_record_has_lost_what_a_project_has_spent(self):
        self.with_heart(epsilon=5)
        self.ends(self.submit("--project=heart", file="private.yaml"))
        self.assertNotIn("more epsilon", (self.folder / "north.log").read_text())
        for site in THREE[:2]:
            self.kill(site)
            shutil.rmtree(self.folder / site / "record")
        self.kill("hub")
        for file in self.folder.glob("*/spending.json"):  # nobody must know better
            file.unlink()
        with contextlib.closing(sqlite3.connect(self.folder / "hub/federation.sqlite")) as store:
            store.executescript("DELETE FROM offers")
        self.serve("hub")
        for site in THREE[:2]:
            self.serve(site)
            # What another data set spends must not hide the loss.
            tables = ROOT / "examples/hospitals/data"
            both = {**AUTOMATIC, "epsilon": 10, "datasets": ["patients", "other"]}
            self.grant(site, {"heart": both}, more={"datasets": {
                "patients": {"path": str(tables / f"{site}.csv")},
                "other": {"path": str(tables / "west.csv")}}})
        self.ends(self.submit("--project=heart", "--data=other", file="private.yaml"))
        self.assertNotIn("more epsilon", (self.folder / "north.log").read_text())
        self.ends(self.submit("--project=heart", file="private.yaml"))
        self.logged("north", "more epsilon than the site's record shows")

    def test_a_changed_removed_or_added_entry_is_noticed(self):
        self.found(THREE[:2])
        self.kill("north")
        shutil.copytree(self.folder / "north/record", self.folder / "earlier")
        self.serve("north")
        self.verified(run := self.submit())
        self.kill("north")
        log = self.folder / "north/record/audit-log.jsonl"
        lines = log.read_text().splitlines(True)
        for changed in (lines[:3] + lines[4:], lines[:-1], [], lines[1::-1] + lines[2:],
                        [line.replace('"lab"', '"bob"') for line in lines]):
            log.write_text("".join(changed))
            for command in ["verify"], ["site", "log"], ["site", "serve"]:
                self.assertRegex(self.call(*command, "north", status=1), "changed|truncated")
        log.write_text("".join([*lines, lines[2].replace('"lab"', '"bob"')]))
        self.assertIn("after its signed entries", self.call("verify", "north", status=1))
        self.urls["north"] = self.serve("north")
        self.assertNotIn("bob", self.call("site", "log", "north"))
        self.assertEqual(self.record("north", None, "--until=2020-01-01"), [])
        until(lambda: run in self.http("/api/v1/site", at="north"))
        self.call("verify", "earlier")
        self.assertIn("not the history", self.call("verify", "earlier", "--witness-dir", run,
                                                   status=1))

    def test_a_deleted_run_is_gone_everywhere_and_does_not_come_back(self):
        self.with_heart()
        first, twin = (self.submit("--project=heart", f"--tag={tag}") for tag in ("xyzzy", "b"))
        self.ends(first), self.ends(twin)
        self.kill("south")
        self.act("student", "delete", first, "--reason=consent withdrawn")
        self.serve("south")
        for site in THREE[:2]:
            until(lambda: not list(self.folder.glob(f"{site}/runs/{first}*")))
            self.assertEqual([(one["by"], one["reason"]) for one in self.record(site, "deletion")],
                             [("student", "consent withdrawn")])
        for file in self.folder.glob("hub/federation.sqlite*"):
            self.assertNotIn(b"xyzzy", file.read_bytes())
        self.verified(twin)  # it has the same model, which the hub stores once
        self.reaches(run := self.submit(ENDLESS), 1)
        self.assertIn("stop it first", self.lab("delete", run, status=1))
        self.call("site", "delete", "south", run)
        self.ends(run, "failed", "south")
        self.lab("resume", run)
        self.ends(run, "denied", "south: it has been deleted")
        until(lambda: not list(self.folder.glob(f"south/runs/{run}*")))
        self.kill("hub")
        self.serve("hub", f"--retention-days={A_MOMENT}")
        until(lambda: not self.http("runs")["runs"])
        until(lambda: all(site["connected"] for site in self.http("sites")["sites"]))
        self.assertEqual((self.http("runs")["runs"], list(self.folder.glob("hub/content/*"))),
                         ([], []))
        self.assertIn("has been deleted", self.lab("fetch", twin, "out", status=1))

    def test_every_kind_of_run_is_encrypted_and_logged_and_then_expires(self):
        self.found(THREE[:2])
        self.call("keygen", "--checkpoint", "-o", "files.key")
        more = {"compliance": {"encrypt": True, "key": "../files.key", "log_access": True}}
        self.grant("north", {}, more=more)
        run = self.submit("--set=rounds.max=300", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.kill("north")
        self.serve("north")
        self.verified(run), self.verified(evaluation := self.submit(file=run))
        self.verified(self.submit(file="private.yaml"))
        self.call("program", "run", *FORMULA, "--data=patients", "--as=lab")
        for file, flag in (("code.yaml", "--script=script.py"), ("code.yaml", "--code=client"),
                           ("app", "--data=patients")):
            self.approve(code := self.submit(flag, file=file), *THREE[:2])
            self.verified(code)
        for file in self.folder.glob("north/runs/*/**/*"):
            name = "/".join(file.relative_to(self.folder).parts[3:])
            if file.is_file() and not file.read_bytes().startswith(b"starling sealed"):
                self.assertRegex(name, r"^(files/|approvals/|(run|result|provenance|table|shown)"
                                       r"\.json|pid|swarm.yaml|"
                                       r"report/(manifest|tree-heads|audit-log))")
        sent, = self.folder.glob("north/runs/*/approvals/sent.jsonl")
        trained, = self.folder.glob(f"north/runs/{run}*")
        scored, = self.folder.glob(f"north/runs/{evaluation}*")
        for file, words in ((sent, '"numbers"'), (trained / "log", "round 1/300"),
                            (scored / "report/audit-log.jsonl", '"purpose":"evaluate"'),
                            (trained / "report/audit-log.jsonl", '"purpose":"train"'),
                            (sent.parents[1] / "report/audit-log.jsonl", '"purpose":"analyse"')):
            self.assertNotIn(words.encode(), file.read_bytes())
            self.assertIn(words, self.call("decrypt", file, "--key=files.key", "-o", "/dev/stdout"))
        self.kill("north")
        self.configure("north", more=more, retention_days=1)
        self.assertIn("No run has expired", self.call("expire", "north"))
        self.configure("north", more=more, retention_days=A_MOMENT / 100)
        self.assertEqual(self.call("expire", "north", "--dry-run").count("would be"), 7)
        self.assertIn("runs", self.remains("north"))
        self.call("expire", "north/runs")
        self.assertEqual(self.remains("north"), {"record", "ledgers", "code"})
        self.assertEqual(json.loads(self.call("verify", "north", "--json"))["status"], "intact")


if __name__ == "__main__":
    consortium.main()
