#!/usr/bin/env python3
"""A dishonest hub and a dishonest researcher. Usage: trust_test.py STARLING"""
import hashlib
import json

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

import consortium
from consortium import FORMULA, until


def signed(statement, key):
    text = json.dumps(statement)
    return {"statement": text, "signature": key.sign(text.encode()).hex(),
            "key": key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw).hex()}


class Trust(consortium.Consortium):
    def test_a_hub_without_the_authority_changes_nothing_unnoticed(self):
        self.found(["north", "south"], "--authority=authority")
        self.assertIn("no authority.key", self.call("federation", "invite", "hub", "x", status=2))
        old_roster = (self.folder / "hub/roster.json").read_text()
        self.add("west")
        first, swapped, replaced, repeated = (self.submit() for _ in range(4))
        for run in first, swapped, replaced, repeated:
            self.ends(run)
        self.configure("west", approve="manual")
        altered, replayed, moved = (self.submit() for _ in range(3))
        self.kill("west")
        with self.tampering() as records:
            plan = records[altered]["order"]["plan"]
            plan["statement"] = plan["statement"].replace("0.03", "0.9")
            done = records[first]["order"]
            records[replayed]["order"].update(state="running", sites=done["sites"],
                                              approvals=done["approvals"])
            records[moved]["order"].update(state="running", sites=["west", "north", "south"])
            records[repeated]["order"].update(state="running", attempt=7)
            records[swapped]["statuses"] = records[first]["statuses"]
            records[replaced] = records[first]
        self.logged("*th", f"{altered}: denied: this is not a signed plan")
        self.logged("*th", f"{replayed}: denied: the approval of .* for another plan")
        self.logged("*th", f"{moved}: denied: .* not those of the plan")
        self.logged("north", f"{repeated} has finished here, and does not run again")
        self.assertEqual(len(list(self.folder.glob("north/runs/*"))), 4)
        for run in swapped, replaced:
            self.assertRegex(self.lab("fetch", run, run, status=1), "rejected: .*another plan")
        for piece in self.folder.glob("hub/content/*"):
            piece.write_text("another model")
        self.assertIn("not the file that was signed", self.lab("fetch", first, first, status=1))
        with self.tampering():
            (self.folder / "hub/roster.json").write_text(old_roster)
        self.logged("*th", "roster 4 lacks what roster")

    def test_a_researcher_with_an_own_client_names_no_path_command_or_address(self):
        self.found(researchers=["lab", "rogue"])
        key = Ed25519PrivateKey.from_private_bytes(bytes(32))
        ticket = json.loads(self.call("federation", "invite", "hub", "rogue", "--role=researcher"))
        self.http("join", signed({"type": "starling join request 1", "ticket": ticket}, key))
        honest = json.loads(self.lab("submit", "swarm.yaml", "--sign-only"))["plans"][0]
        plan = {**json.loads(honest["statement"]), "researcher": "rogue"}

        def post(**changes):
            return self.http("runs", {"plans": [signed({**plan, **changes}, key)]})

        self.ends(post()["runs"][0])
        for name, value in {"data.path": "other.csv", "strategy.command": ["true"],
                            "data": {"path": "other.csv"}, "hosts.beacon": "127.0.0.1:1",
                            "privacy.ledger": "fresh", "privacy.danger_seeded_noise": True}.items():
            self.ends(post(settings={name: value})["runs"][0], "denied", name)
            self.logged("[nsw]*", f"denied: {name}:")  # the first site's denial ends the run
        digest = hashlib.sha256(b"").hexdigest()
        for changes in ({"researcher": "lab"}, {"dataset": "../x"},
                        {"kind": "client", "files": {"client.py": [], "../../x": [digest]}}):
            self.assertEqual(post(**changes)["error"], "invalid")
        self.logged("hub", "is rejected: .* cannot be sent")

    def test_protections_and_one_budget_hold_for_all_runs(self):
        self.found()
        self.configure("north", {"epsilon": 3.5}, secure_aggregation=True)
        self.ends(self.submit(), "denied", "only in trainings with privacy")
        self.assertIn("only in trainings with privacy", self.call(
            "program", "run", *FORMULA, "--data=patients", "--as=lab",
            "--set=secure_aggregation.enabled=true", status=1))
        self.ends(self.submit(file="private.yaml"), "denied", "secure_aggregation")
        first, second = self.lab("submit", "private.yaml", "--over=swarm.seed=1,2",
                                 "--set=secure_aggregation.enabled=true").split()
        self.assertEqual(set(self.verified(first)["figures"]), {"epsilon", "rounds"})
        self.assertEqual(self.state(first)["curve"], [])
        self.logged("north", f"{second}: denied: .*privacy budget")
        until(lambda: 2.5 < self.http("sites")["sites"][0]["datasets"]["patients"]["spent"] <= 3)

    def test_only_the_named_columns_are_used(self):
        self.found(data={"columns": ["age", "sugar", "heart"]})
        self.ends(self.submit(), "denied", "data.columns")
        self.ends(self.submit("--set=data.columns=[age, 4]"), "denied", "'4' may not be used")
        run = self.submit("--set=data.columns=[age]")
        self.verified(run)
        self.assertIn(br'"inputs":"[\"age\"]"',
                      (self.folder / run / "model.safetensors").read_bytes())

    def test_a_removed_member_gets_nothing_and_a_new_key_needs_approval(self):
        self.found()
        self.assertIn("been used", self.call("federation", "join", "west.ticket", "x", status=1))
        run = self.submit("--set=rounds.max=1000000")
        self.reaches(run, 1)
        self.call("federation", "remove", "hub", "west")
        self.ends(run, "failed", "west has been removed")
        self.logged("hub", "a connection is rejected")
        self.assertIn("been used", self.call("federation", "join", "west.ticket", "x", status=1))
        self.assertEqual(self.verified(self.submit())["result_signers"], ["north", "south"])
        self.kill("west")
        (self.folder / "west").rename(self.folder / "former")
        self.add("west")
        run = self.submit()
        until(lambda: "west has a NEW KEY" in self.call("site", "pending", "north"))
        self.approve(run, "north", "south")
        self.verified(run)
        self.call("federation", "remove", "hub", "lab")
        self.assertIn("not in the roster", self.lab("fetch", run, "again", status=1))


if __name__ == "__main__":
    consortium.main()
