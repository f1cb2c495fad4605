#!/usr/bin/env python3
"""A site runs a plan with the settings that its steward saw. Usage: plans_test.py STARLING"""
import json
import re

import consortium
from consortium import THREE, has_user_namespaces, until

GOSSIP = "--set=topology.kind=gossip"


class Plans(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.environment["STARLING_HOSTS_AGREE_ON_MODEL"] = "true"

    def found(self, *words, **policy):
        """Only the sites have the variable, and they must ignore it."""
        super().found(*words, **policy)
        del self.environment["STARLING_HOSTS_AGREE_ON_MODEL"]

    def ran_with(self, run, agrees=False):
        """The effective settings at each site, none of which has sent its figures."""
        self.verified(run)
        for name in THREE:
            report, = self.folder.glob(f"{name}/runs/{run}*/report")
            model = json.loads((report / "run.json").read_text()).get("swarm_model")
            self.assertEqual(model and model["hosts"], 0 if agrees else None)
            text = (report / "swarm.yaml").read_text()
            self.assertIn(f"agree_on_model: {json.dumps(agrees)}", text)
            yield text

    def test_a_new_plan_shows_its_defaults_and_a_stored_one_gets_none(self):
        self.found(approve="manual")
        new, stored = self.submit(GOSSIP), self.submit_stored(GOSSIP)
        for run, reader in (new, "3"), (stored, "auto"):
            until(lambda: run in self.call("site", "pending", "north"))
            self.assertEqual("data.reader: 3" in self.call("site", "pending", "north"), run == new)
            self.approve(run, *THREE)
            for text in self.ran_with(run, agrees=run == new):
                self.assertEqual(re.findall(r"reader: \W?(\w+)", text), [reader])
        for run in new, stored:
            self.assertEqual(self.settings(self.lab("repeat", run).strip()), self.settings(run))

    def test_a_stored_plan_is_extended_with_its_own_values(self):
        self.found()
        self.ends(run := self.submit_stored())
        longer = self.lab("extend", run, "--rounds=2").strip()
        self.assertEqual(self.settings(longer), {**self.settings(run), "rounds.max": "2"})
        self.assertFalse(any("reader: 3" in text for text in self.ran_with(longer)))

    def test_an_edition_and_retired_keys_have_no_effect_on_a_new_plan(self):
        self.found(approve="manual")
        run = self.submit()
        self.assertEqual(self.settings(self.submit(
            "--set=swarm.edition=2", "--set=secure_aggregation.wide_statistics=false")),
            self.settings(run))
        self.assertEqual(self.settings(self.lab("repeat", run, "--set=swarm.edition=2").strip()),
                         self.settings(run))
        for words in ("submit", "swarm.yaml"), ("repeat", run):
            self.assertIn("edition 1", self.lab(*words, "--set=swarm.edition=1", status=2))

    def test_a_researcher_s_variable_is_in_a_new_plan_and_changes_no_repeated_one(self):
        self.found(approve="manual")
        plain = self.submit()
        self.environment["STARLING_ROUNDS_MAX"] = "7"
        self.assertEqual(self.settings(self.submit())["rounds.max"], "7")
        self.assertEqual(self.settings(self.submit("--set=rounds.max=8"))["rounds.max"], "8")
        self.assertEqual(self.settings(self.lab("repeat", plain).strip()), self.settings(plain))

    def test_code_gets_no_defaults_at_its_site(self):
        self.found()
        if has_user_namespaces():
            self.configure("north", isolation="off")  # the others isolate it
        for code in "--script=script.py", "--code=client", "--code=app":
            self.approve(new := self.submit(code, file="code.yaml"), *THREE)
            for run in new, self.submit_stored(code, file="code.yaml"):
                shares = run == new and code.startswith("--script")
                for key in "script.share_attached", "data.reader":
                    self.assertEqual(key in self.settings(run), shares)
                for text in self.ran_with(run):
                    self.assertEqual("share_attached: true" in text, shares)

    def test_a_private_model_keeps_its_reader(self):
        self.found()
        self.verified(run := self.submit(file="private.yaml"))
        self.assertEqual(self.settings(run)["data.reader"], "3")
        self.assertRegex((self.folder / run / "model.safetensors").read_bytes(),
                         rb'"table_reader": ?"3"')
        self.verified(self.submit(file=run))
        self.verified(self.lab("extend", run, "--rounds=2").strip())

    def test_nothing_overrides_the_file_of_a_plan(self):
        self.assertIn("--plan", self.call("node", "swarm.yaml", "--as=north", "--plan",
                                          "--set=rounds.max=1", status=2))


if __name__ == "__main__":
    consortium.main()
