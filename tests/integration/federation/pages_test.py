#!/usr/bin/env python3
"""Researchers and stewards at their pages, in Chromium. Usage: pages_test.py STARLING"""
import json
import re
import shutil

import consortium
from consortium import ROOT, THREE, until

ENTER = ("press", "Enter")
GRANT = {"allow": ["training", "statistics", "code"], "approve": "automatic"}


class Pages(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.pictures = self.starling.parents[1] / "npm-serve"
        self.environment["NODE_PATH"] = str(self.pictures / "node_modules")
        self.found()
        self.join("student", "researcher")
        self.project("heart", "lab,student", "Risk after <u>surgery</u>")
        self.project("psychiatry", "lab")
        for site in THREE:
            self.grant(site, {"heart": GRANT, "psychiatry": GRANT}, {"catalogue": True})

    def look(self, name):
        return "look", str(self.pictures / f"federation-{name}.png")

    def work(self, at, token, *steps):
        seen = json.loads(self.run_program(
            "node", ROOT / "tests/integration/federation/keyboard.mjs", shutil.which("chromium"),
            self.urls[at], token.strip(), json.dumps(steps)))
        self.assertEqual(seen["errors"], [])
        return seen["views"]

    def test_a_researcher_searches_compares_downloads_and_stops(self):
        slow, fast = self.lab("submit", "swarm.yaml", "--project=heart", "--tag=<u>rates</u>",
                              "--set=swarm.name=<u>risk</u>",
                              "--over=strategy.learning_rate=0.003,0.03").split()
        hidden = [self.submit("--project=psychiatry"), self.submit()]
        for run in slow, fast, *hidden:
            self.verified(run)
        self.kill("west")
        waiting = self.submit("--project=heart")
        (front, _), (compared, lines), (opened, _) = self.work(
            "hub", self.call("federation", "token", "--as=student"),
            ("see", waiting), self.look("runs"), ("tab", "Search runs"), ("type", "rate 0.0 ris"),
            ENTER, ("miss", waiting), ("tab", f"Select {fast}"), ("press", "Space"), ("refresh",),
            ("tab", f"Select {slow}"), ("press", "Space"), ("tab", "Compare selected"), ENTER,
            ("see", "What differs"), self.look("comparison"), ("tab", fast), ENTER,
            ("see", "Download"), self.look("run"), ("tab", "model.safetensors"), ("save", "model"),
            ("tab", "run.json"), ("save", "json"), ("tab", "All runs"), ENTER, ("see", waiting),
            ("tab", waiting), ENTER, ("see", "Plan and data"), ("tab", "Stop"), ENTER,
            ("see", "Resume"))
        self.assertNotRegex(front, "|".join(["psychiatry", *hidden]))
        self.assertIn("Risk after <u>surgery</u>", front)
        self.assertRegex(compared, r"strategy.learning_rate\s+0.03\s+0.003")
        self.assertEqual(lines, 4)
        self.assertRegex(opened, r"(?s)<u>risk</u>.*auc.*data of north")
        for saved, name in ("model", "model.safetensors"), ("json", "run.json"):
            self.assertEqual((self.folder / saved).read_bytes(),
                             (self.folder / fast / name).read_bytes())
        self.ends(waiting, "stopped", "by student")

    def test_a_steward_reads_the_code_and_approves_a_sweep_once(self):
        self.grant("north", {"heart": {**GRANT, "approve": "manual"}})
        token = self.call("site", "steward", "add", "north", "anna")
        with open(self.folder / "script.py", "a") as code:
            code.write("# </pre><u>a remark</u>\n")
        runs = self.lab("submit", "code.yaml", "--script=script.py", "--project=heart",
                        "--sites=north,south", "--over=rounds.max=2,3,4").split()
        sweep = until(lambda: re.search(r"sweep (\w+): .* 3 runs",
                                        self.call("site", "pending", "south")))[1]
        self.call("site", "approve", "south", sweep)
        for at in "hub", "north":
            until(lambda: 'awaiting_approval{site="north"} 3' in self.http("/metrics", at=at))
        self.http(f"/api/v1/site/runs/{sweep}/approve", {}, at="north")
        self.assertEqual(self.status, 403)
        (before, _), (after, _) = self.work(
            "north", token, ("see", "Approve all 3"), self.look("request"), ("tab", "Reason"),
            ("type", "<u>vote 17</u>"), ("refresh",), ("tab", "Approve all 3"), ENTER,
            ("see", "model.safetensors ("), self.look("record"))
        self.assertRegex(before, "(?s)<u>surgery</u>.*this site's final model.*hiding rows.*"
                                 "rounds.max: [234].*</pre><u>a remark</u>.*isolation")
        self.assertIn("anna, by their token, approves", after)
        for run in runs:
            self.ends(run)
        self.assertEqual([(one["by"], one["reason"]) for one in self.record("north", "approval")],
                         [("anna", "<u>vote 17</u>")] * 3)
        (self.pictures / "record.html").write_text(page := self.call("site", "log", "north",
                                                                     "--html"))
        self.assertEqual(("<u>" in page, "&lt;u&gt;vote 17" in page), (False, True))
        self.call("site", "steward", "remove", "north", "anna")
        self.http("/api/v1/site", at="north", token=token)
        self.assertEqual(self.status, 401)

    def test_two_stewards_decide_what_they_saw_and_once(self):
        self.grant("north", {"heart": {**GRANT, "approve": "manual"}})
        self.kill("west")  # so that an approved run keeps waiting
        tokens = [self.call("site", "steward", "add", "north", name).strip()
                  for name in ("anna", "ben")]
        runs = []
        for _ in range(2):
            runs.append(self.submit("--project=heart"))
            until(lambda: runs[-1] in self.call("site", "pending", "north"))
        seen = json.loads(self.run_program(
            "node", ROOT / "tests/integration/federation/stewards.mjs", shutil.which("chromium"),
            self.urls["north"], *tokens, self.look("stewards")[1], self.starling, "federation",
            "submit", "swarm.yaml", "--project=heart", "--as=lab"))
        self.assertEqual(seen["errors"], [])
        self.assertEqual(*seen["decided"])
        self.assertEqual(*seen["rested"])
        self.assertRegex(seen["refusal"], "denied by anna on .* UTC: no ethics vote")
        self.assertEqual([re.search(r"Approve (\w+)\?", one)[1] for one in seen["cards"]],
                         [*runs, seen["third"]])
        self.assertEqual([re.findall(r"This request was (\w+ by \w+)", one)
                          for one in seen["cards"]], [["approved by anna"], ["denied by anna"], []])
        self.assertIn("a denial also goes to the hub and the researcher", seen["cards"][2])
        self.assertEqual([(one["type"], one["run"][:12]) for one in self.record("north")
                          if one["type"] in ("approval", "denial")],
                         [("approval", runs[0]), ("denial", runs[1])])

    def test_a_steward_revokes_code_and_deletes_a_run(self):
        token = self.call("site", "steward", "add", "north", "anna")
        run = self.submit("--script=script.py", "--project=heart", "--sites=north,south",
                          file="code.yaml")
        self.approve(run, "south")
        until(lambda: run in self.call("site", "pending", "north"))
        self.call("site", "approve", "north", run, "--steward=anna")
        self.ends(run)
        code = self.call("site", "approvals", "north").splitlines()[-1].split()[0]
        self.work("north", token, ("see", code), ("tab", run), ENTER, ("tab", "Reason"),
                  ("type", "consent"), self.look("delete"), ("tab", "Delete its files"), ENTER,
                  ("see", "its files are deleted"), ("tab", code), ENTER, self.look("revoke"),
                  ("tab", "Revoke"), ENTER, ("see", "revokes code"))
        self.assertEqual([(one["by"], one["reason"]) for one in self.record("north", "deletion")],
                         [("anna", "consent")])
        self.assertIn("No code", self.call("site", "approvals", "north"))

    def test_a_statistic_s_page_and_comparison_have_its_estimates(self):
        for name, cohort in ("old", "age >= 50"), ("young", "age < 50"):
            self.call("program", "run", *consortium.FORMULA, "--where", cohort, "--data=patients",
                      "--as=lab", "--project=heart", f"--report={name}", f"--csv={name}.csv")
        runs = [one["id"][:12] for one in self.http("runs?kind=statistics")["runs"]]
        estimate = float((self.folder / "young.csv").read_text().splitlines()[2].split(",")[1])
        self.assertRegex(self.lab("compare", *runs),
                         rf"(?s)--where +age < 50 +age >= 50.*\nage +{estimate:.5g} ")
        (opened, _), = self.work("hub", self.lab("token"), ("see", runs[0]), ("tab", runs[0]),
                                 ENTER, ("see", "coefficients"), self.look("estimates"))
        self.assertRegex(opened, rf"(?s)pressure ~ age \+ weight.*{estimate:.5g}.*age < 50")

    def test_a_token_for_scraping_can_do_nothing_else(self):
        for at in "hub", "north":
            token = (self.folder / at / "metrics.token").read_text()
            for path, methods in json.loads(self.http("/openapi.json", at=at))["paths"].items():
                for method in {"get", "post"} & set(methods):
                    statuses = []
                    for shown in token, "wrong":
                        self.http(path, {} if method == "post" else None, at, shown)
                        statuses.append(self.status)
                    if methods[method].get("security") != []:
                        self.assertEqual(statuses, [200 if path == "/metrics" else 401, 401], path)


if __name__ == "__main__":
    consortium.main()
