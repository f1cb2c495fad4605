#!/usr/bin/env python3
"""Runs in a federation, from submission to a verified result. Usage: runs_test.py STARLING"""
import json
import re
import shutil

import consortium
from consortium import FORMULA, ROOT, THREE, free_ports, until


class Runs(consortium.Consortium):
    def test_the_demo_trains_and_computes_a_regression(self):
        self.assertRegex(self.call("federation", "demo", "--once"), "(?s)together +0.[789].*weight")

    def test_every_topology_trains_and_its_model_is_evaluated_at_each_site(self):
        self.found()
        runs = self.lab("submit", "swarm.yaml", "--over",
                        "topology.kind=star,mesh,hierarchical,ring,gossip").split()
        for run in runs:
            found = self.verified(run)
            self.assertEqual(found["result_signers"], list(THREE))
            self.assertGreater(found["figures"]["accuracy"], 0.7)
            self.assertNotIn("another model", str(found["notes"]))
        self.assertIn("kind=ring", self.lab("compare", *runs))
        self.assertNotIn(b"input_max", (self.folder / runs[0] / "model.safetensors").read_bytes())
        figures = self.verified(self.submit("--data=patients", "--sites=north,west", file=runs[0]))
        local = [json.loads(self.call("evaluate",
                                      *self.folder.glob(f"{name}/runs/{runs[0]}*/report"),
                                      ROOT / f"examples/hospitals/data/{name}.csv", "--held-out",
                                      "--json"))
                 for name in ("north", "west")]
        self.assertAlmostEqual(figures["figures"]["accuracy"],
                               sum(one["accuracy"] * one["examples"] for one in local)
                               / figures["figures"]["examples"])
        self.assertIn("holds other files", self.lab("fetch", runs[1], runs[0], status=2))
        (self.folder / runs[0] / "model.safetensors").write_text("another")
        self.assertIn("was changed", self.call("verify", runs[0], status=1))

    def test_a_model_is_evaluated_where_a_site_states_the_format_of_its_table(self):
        self.found(("north", "west"))
        run = self.submit()
        self.verified(run)
        plain = self.verified(self.submit("--data=patients", file=run))["figures"]
        table = self.folder / "west.csv"
        table.write_text((ROOT / "examples/hospitals/data/west.csv").read_text()
                         .replace(",", ";").replace(".", ","), encoding="utf-16")
        self.configure("west", {"path": str(table), "decimal": "comma", "separator": "semicolon",
                                "header": True, "encoding": "utf-16le"})
        self.assertEqual(self.verified(self.submit("--data=patients", file=run))["figures"], plain)

    def test_a_regression_equals_that_on_local_tables(self):
        self.found()
        self.assertEqual(
            self.call("program", "run", *FORMULA, "--csv=-", "--data=patients", "--as=lab"),
            self.call("program", "run", *FORMULA, "--csv=-", "--data",
                      ROOT / "examples/hospitals/data"))

    def test_member_privacy_masked_sums_and_the_limit_on_memory(self):
        self.found()
        private = self.folder / "private.yaml"
        private.write_text(private.read_text().replace("sample_rate: 0.2\n  rows: 150",
                                                       "unit: member"))
        self.verified(self.submit(file=private))
        self.ends(self.submit("--set=data.label=hart"), "denied", "'hart', in data.label")
        self.configure("west", secure_aggregation=True)
        self.assertIn("weight", self.call("program", "run", *FORMULA, "--data=patients", "--as=lab",
                                          "--set=secure_aggregation.enabled=true"))
        self.configure("west", memory_mb=5)
        self.ends(self.submit(), "failed", "west: the run exceeds policy.memory_mb")

    def test_folders_of_version_1_open(self):
        self.unpack("version1")
        found = json.loads(self.call("verify", "training", "--json"))
        self.urls, self.signer = {"hub": self.serve("hub")}, found["signer"]
        self.assertEqual(self.verified(found["run_id"]),
                         {**found, "signer_trusted": True, "files": found["files"] + 2})
        self.assertIn(found["run_id"][:12], self.lab("runs", "--kind=training", "--search=lab"))
        self.serve("west")
        self.logged("west", "connected to")
        self.assertIn(found["run_id"], [entry["run"] for entry in self.record("west", "release")])

    def test_stored_projects_tags_deletions_and_records_open(self):
        self.unpack("projects")
        self.call("verify", "west", "--witness-dir=result")
        self.assertIn("dr-west", self.call("site", "steward", "list", "west"))
        self.assertIn("auc", json.loads(self.call("verify", "result", "--json"))["figures"])
        self.configure("west")
        self.urls = {"hub": self.serve("hub")}
        self.serve("west")
        self.logged("west", "connected to")
        kept, = json.loads(self.lab("runs", "--json", "--project=heart", "--tag=kept"))
        self.lab("fetch", kept["id"], "again")
        self.assertEqual(self.record("west", "approval")[0]["reason"], "vote 17")
        self.assertEqual(self.state(self.record("west", "deletion")[0]["run"])["error"], "deleted")

    def test_stored_stops_spending_and_factors_open(self):
        self.unpack("reconciliation")
        self.call("verify", "result")
        self.call("predict", "result", ROOT / "examples/hospitals/data/south.csv", "--site=south")
        self.configure("west", {"epsilon": 8})
        (self.folder / "west/ledgers/patients.ledger").unlink()
        self.assertIn("had epsilon 0", self.call("site", "reconcile", "west"))
        self.urls = {"hub": self.serve("hub")}
        self.serve("west")
        self.ends("cfaa525ca9fb", "stopped", "as west remembers")

    def test_a_run_waits_for_sites_and_approvals_and_a_denial_has_its_reason(self):
        self.found()
        self.configure("north", approve="manual")
        self.kill("west")
        run, other = self.submit(), self.submit()
        until(lambda: self.state(run)["reason"] == "north: awaits approval; west: offline")
        self.assertIn("not masked, without noise", self.call("site", "pending", "north"))
        until(lambda: other in self.call("site", "pending", "north"))
        self.call("site", "deny", "north", other, "--reason", "no ethics vote")
        self.ends(other, "denied", "no ethics vote")
        self.approve(run, "north")
        for name in "hub", "north":
            self.kill(name)
            self.serve(name)
        self.serve("west")
        self.verified(run)
        self.assertIn("north took no part", self.verified(self.submit("--minimum=2"))["notes"])

    def test_a_run_continues_after_a_stop_a_crash_and_a_restored_backup(self):
        self.found()
        run = self.submit("--set=rounds.max=400", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.lab("stop", run)
        self.lab("resume", run)
        self.reaches(run, 2)
        self.kill("north")
        self.call("federation", "backup", "hub", "copy")
        self.join("late", "researcher")
        self.logged("hub", "roster 6")
        self.serve("north")
        self.assertEqual(self.verified(run)["figures"]["rounds"], 400)
        log, = self.folder.glob("north/runs/*/log")
        self.assertEqual(log.read_text().count('"round 1/400'), 1)
        self.kill("hub")
        shutil.rmtree(self.folder / "hub")
        shutil.rmtree(self.folder / run)
        (self.folder / "copy").rename(self.folder / "hub")
        self.serve("hub")
        self.verified(run)
        self.logged("hub", "roster 6")

    def test_no_cell_reaches_the_hub_and_a_check_names_the_remedy(self):
        self.found()
        self.assertIn("80 rows", self.call("site", "check", "west"))
        table = (ROOT / "examples/hospitals/data/west.csv").read_text()
        (self.folder / "west/own.csv").write_text(table + "Jane Doe,f,no,1,1,1,1,1,1,1,ill\n")
        self.configure("west", {"path": "own.csv"})
        said = self.call("program", "run", *FORMULA, "--data=patients", "--as=lab", status=1)
        self.assertIn("west: a column has words among its numbers", said)
        self.assertIn("Jane", next(self.folder.glob("west/runs/*/log")).read_text())
        for file in [self.folder / "hub.log", *self.folder.glob("hub/*sqlite*")]:
            self.assertNotIn(b"Jane", file.read_bytes())
        self.kill("hub")
        self.configure("west", {"path": "lost.csv"})
        self.assertRegex(self.call("site", "check", "west", status=1),
                         "(?s)start the hub.*lost.csv cannot be read.*decisions +FAILED +not comp")

    def test_other_words_for_the_classes_and_rows_without_a_label_are_in_the_result(self):
        self.found()
        table = (ROOT / "examples/hospitals/data/west.csv").read_text()
        (self.folder / "west/own.csv").write_text(
            table.replace(",ill\n", ",\n", 9).replace(",ill", ",sick").replace(",well", ",fit"))
        self.configure("west", {"path": "own.csv"})
        notes = "\n".join(self.verified(self.submit())["notes"])
        self.assertRegex(notes, r"west: the sites' tables do not fit together.* \(heart\)")
        self.assertEqual(re.findall(r"(\w+): rows without a known label", notes), ["west"])
        self.assertNotIn("sick", notes)

    def test_a_site_that_offers_an_address_is_reached_without_the_hub(self):
        self.found(["north"], more={"direct": f"127.0.0.1:{free_ports(1)[0]}"})
        self.add("south")
        self.verified(self.submit())
        self.assertIn("starling_federation_links_total 0", self.http("/metrics"))

    def test_a_site_works_on_jobs_with_its_own_key_until_it_is_removed(self):
        self.found(["north"], allow=["jobs"])
        workers = until(lambda: json.loads(self.http("/api/v1/members"))["workers"])
        self.assertEqual(workers[0]["id"], self.http("sites")["sites"][0]["peer"])
        self.call("federation", "remove", "hub", "north")
        self.logged("north", "jobs: .*banned")

    def test_a_certificate_that_expires_soon_is_renewed(self):
        self.found(["north"])
        self.processes["hub"].terminate()
        self.assertEqual(self.processes["hub"].wait(), 0)
        self.run_program("openssl", "req", "-x509", "-key", "hub/tls.key", "-days", 20, "-subj",
                         "/CN=old", "-out", "hub/tls.pem")
        self.serve("hub")
        self.assertRegex(self.call("site", "check", "north"), "certificate +ok")


if __name__ == "__main__":
    consortium.main()
