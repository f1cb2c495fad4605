#!/usr/bin/env python3
"""What leaves a site, and members of earlier releases. Usage: release_test.py STARLING"""
import json
import lzma
import os
import pathlib

import consortium
from consortium import FORMULA, ROOT, THREE, until

DATA = ROOT / "examples/hospitals/data"
SHARED = pathlib.Path(os.environ.get("STARLING_TEST_DATA", ROOT / "../shared/data")).parent
RELEASED = {"0.3.0": SHARED / "compat/b99196c3/starling.xz",
            "0.4.0": SHARED / "compat/9fc7fca9/starling.xz",
            "0.5.0": SHARED / "compat/d02e95c8/starling.xz"}
OUTDATED = "runs a release before 0.5.0; upgrade it"


class Release(consortium.Consortium):
    def give_table(self, name, change, file="own.csv", **policy):
        lines = (DATA / f"{name}.csv").read_text().splitlines()
        (self.folder / name / file).write_text("\n".join(change(lines)) + "\n")
        self.configure(name, {"path": file}, **policy)

    def test_the_cell_rule_covers_curves_and_categories(self):
        self.found(["north", "south"])
        for name in "north", "south":
            kinds = ["kind"] + ["Fabry"] * 6 + ["asthma", "gout"] * 200
            self.give_table(name, lambda lines: map(",".join, zip(kinds, lines)), smallest_cell=10)
        run = self.submit("--set=data.test_fraction=0.02", "--set=data.validation_fraction=0.02")
        found = self.verified(run)
        self.assertEqual((self.state(run)["curve"], list(found["figures"])), ([], ["rounds"]))
        model = (self.folder / run / "model.safetensors").read_bytes()
        self.assertEqual((b"gout" in model, b"Fabry" in model), (True, False))
        self.assertEqual(self.record("north", "release")[0]["result"]["curve"], [])
        self.assertFalse(any(entry["curve"] for entry in self.record("north", "progress")))

    def test_a_model_of_too_few_sites_does_not_leave(self):
        self.found(minimum_sites=3)
        self.ends(self.submit("--set=rounds.sample=0.3", "--set=rounds.max=1"), "denied",
                  "fewer sites would contribute")
        self.ends(self.submit("--set=rounds.sample=0.3", "--set=rounds.max=3",
                              "--set=swarm.seed=1"), "failed", "fewer sites have contributed")

    def test_a_cause_does_not_depend_on_the_name_of_a_file_and_names_its_site(self):
        self.found()
        self.give_table("west", lambda lines: [*lines, "1,2"], "budget_memory.csv")
        self.assertEqual(self.ends(self.submit(), "failed")["reason"],
                         "west: its data cannot be read; the site's log has the details")
        study = ("program", "run", "summary", "--columns=age", "--data=patients", "--as=lab")
        self.give_table("west", lambda lines: [line.replace(",f,", ",female,") for line in lines])
        self.call(*study, "--where", 'sex == "f"')
        self.assertRegex(self.said, r"west: no row has a value .*\(sex\)")
        self.give_table("west", lambda lines: lines[:3])
        self.assertIn("failed: west: a cell has too few rows", self.call(*study, status=1))
        self.give_table("west", lambda lines: [lines[0].replace("age", "years"), *lines[1:]])
        self.assertRegex(self.call("program", "run", *FORMULA, "--data=patients", "--as=lab",
                                   status=1), "denied: west: .*'age', in glm --formula")

    def test_a_fetched_result_knows_the_units_of_each_site(self):
        self.found()
        run = self.submit()
        self.verified(run)
        own, = self.folder.glob(f"south/runs/{run}*/report")
        figures = [json.loads(self.call("evaluate", model, DATA / "south.csv", "--json", *flags))
                   for model, flags in ((own, ()), (run, ["--site=south"]))]
        self.assertEqual(figures[0]["accuracy"], figures[1]["accuracy"])
        self.call("program", "run", "glm", "--formula=pressure ~ sugar", "--data=patients",
                  "--as=lab", "--report=glm")
        self.assertEqual(
            self.call("predict", "glm", DATA / "south.csv", "--site=south"),
            self.call("predict", "glm", DATA / "south.csv", "--set=data.columns=[sugar: 0.0555]"))
        for model in run, "glm":
            self.call("predict", model, DATA / "south.csv")
            self.assertIn("--site NAME chooses", self.said)

    def test_the_hub_s_authority_vouches_for_no_other_name(self):
        self.found([])
        self.run_program("openssl", "req", "-x509", "-key", "hub/tls.key", "-subj", "/CN=mail",
                         "-addext", "subjectAltName=DNS:mail.example.com", "-CA", "hub/issuer.pem",
                         "-CAkey", "hub/issuer.key", "-out", "mail.pem")
        self.assertIn("permitted subtree violation", self.run_program(
            "openssl", "verify", "-CAfile", "hub/ca.pem", "mail.pem", status=2))

    def released(self, version):
        if not RELEASED[version].exists():
            self.skipTest("the released program is not beside the test data")
        program = self.folder / version
        program.write_bytes(lzma.decompress(RELEASED[version].read_bytes()))
        program.chmod(0o700)
        return program

    def upgrade(self, *names):
        for name in names:
            self.kill(name)
            self.programs[name] = consortium.Consortium.starling
            self.serve(name)

    def test_upgraded_sites_resume_a_run_with_its_rare_category(self):
        sites = {"north": "Fabry", "south": "fabry"}
        self.starling = self.released("0.3.0")
        self.programs = dict.fromkeys(["hub", *sites], self.starling)
        self.found(list(sites))
        for name, rare in sites.items():
            kinds = ["kind"] + [rare] * 8 + ["asthma", "gout"] * 200
            self.give_table(name, lambda lines: map(",".join, zip(kinds, lines)), smallest_cell=10)
        run = self.submit("--set=rounds.max=600", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.lab("stop", run)
        self.ends(run, "stopped")
        self.starling = consortium.Consortium.starling
        for name in sites:
            until(lambda: list(self.folder.glob(f"{name}/runs/{run}*/checkpoint")))
        self.upgrade("hub", *sites)
        self.lab("resume", run)
        for one, is_named in (run, True), (self.submit(), False):
            self.verified(one)
            model = (self.folder / one / "model.safetensors").read_bytes()
            self.assertEqual(b"fabry" in model.lower(), is_named)

    def with_released(self, *old):
        """The members in `old` run release 0.5.0."""
        released, current = self.released("0.5.0"), self.starling
        self.programs = dict.fromkeys(old, released)
        self.found()
        run = self.submit("--set=rounds.max=300", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.lab("stop", run)
        self.lab("resume", run)
        self.reaches(run, 2)
        self.kill("south")
        self.serve("south")
        for self.starling in current, released:
            self.assertEqual(self.verified(run)["result_signers"], list(THREE))
            self.assertNotIn("another model", self.said)
            (self.folder / run).rename(self.folder / f"by-{self.starling.name}")
            if self.starling == current:
                self.assertRegex(self.lab("submit", "private.yaml", status=2),
                                 "(north|west) runs release 0.5.0, .* for private models")
            else:
                private = self.submit(file="private.yaml")
                self.assertIn("epsilon", self.verified(private)["figures"])
            self.assertIn("weight", self.call("program", "run", *FORMULA, "--data=patients",
                                              "--as=lab"))
        self.assertNotRegex("".join(log.read_text() for log in self.folder.glob("*.log")),
                            "message of .* is rejected")

    def test_a_site_of_the_last_release_works_with_a_new_hub(self):
        self.with_released("north", "west")

    def test_a_new_site_works_with_a_hub_of_the_last_release(self):
        self.with_released("hub", "west")

    def test_sites_of_both_releases_agree_on_secure_sums_and_scripts(self):
        self.programs = {"north": self.released("0.5.0")}
        self.found()
        statistics = ("--set=model.kind=network",
                      "--set=model.stack=[dense 8,batch_norm,dense auto]")
        for submit in self.submit, self.submit_stored:
            masked = submit("--set=secure_aggregation.enabled=true", *statistics)
            self.assertEqual(self.verified(masked)["result_signers"], list(THREE))
            self.assertEqual("secure_aggregation.wide_statistics" in self.settings(masked),
                             submit == self.submit)
        self.assertIn("north runs release 0.5.0, which has no table reader 3 for scripts", self.lab(
            "submit", "code.yaml", "--script=script.py", "--where=age > 0", status=2))
        for code in "--script=script.py", "--code=client":
            self.approve(new := self.submit(code, file="code.yaml"), *THREE)
            for run in new, self.submit_stored(code, file="code.yaml"):
                self.assertEqual(self.verified(run)["result_signers"], list(THREE))

    def test_a_hub_rejects_an_earlier_site_by_name(self):
        self.programs = {"west": self.released("0.4.0")}
        self.found()
        self.logged("hub", f"west {OUTDATED}")
        run = self.submit()
        until(lambda: self.state(run)["reason"].startswith(f"west: {OUTDATED}"))
        self.assertEqual([site["connected"] for site in self.http("sites")["sites"]],
                         [True, True, False])
        self.upgrade("west")
        self.verified(run)

    def test_a_site_and_a_researcher_reject_an_earlier_hub_by_name(self):
        self.starling = self.released("0.4.0")
        self.programs = dict.fromkeys(["hub", "north", "south"], self.starling)
        self.found(["north", "south"])
        self.upgrade("south")
        self.logged("south", f"the hub at .* {OUTDATED}")
        run = self.submit()
        self.starling = consortium.Consortium.starling
        self.assertIn(f"north or the hub {OUTDATED}", self.lab("submit", "swarm.yaml", status=2))
        self.assertEqual((self.state(run)["state"], self.record("south", "approval")),
                         ("waiting", []))
        self.upgrade("hub", "north")
        self.verified(run)


if __name__ == "__main__":
    consortium.main()
