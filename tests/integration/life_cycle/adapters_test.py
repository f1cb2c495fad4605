#!/usr/bin/env python3
"""Three gossip hosts tune adapters with row privacy, from a file that sets nothing about failures.

Usage: adapters_test.py STARLING
"""
import collections
import json
import pathlib
import sys
import tempfile
import types
import unittest

import peft
import torch
import yaml

from places import Place, Site, hosts
from workloads import APPS

import adapter_script

ROUNDS, STEPS = 12, 2
# The first step of these rounds never ends.
KILLED_IN, STOPPED_IN = 4, 8


class Adapters(unittest.TestCase):
    starling = None

    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="adapters-")))
        self.place = self.enterContext(Place(types.SimpleNamespace(
            folder=folder, tables=folder, starling=self.starling, command=None, script=None,
            is_program=False)))
        names = ["ant", "bee", "fly"]
        (folder / "swarm.yaml").write_text(yaml.safe_dump({
            "topology": {"kind": "gossip"}, "rounds": {"max": ROUNDS},
            "strategy": {"local_steps": STEPS}, "script": {"adapters_only": True},
            "privacy": {"epsilon": 8},
            "hosts": {"list": [{"name": name, "nodes": 1, "address": f"127.0.0.1:{port}"}
                               for name, port in zip(names, hosts.free_ports(len(names)))]}}))
        self.place.call("provision", "swarm.yaml", "--script", APPS / "adapter_script.py")
        self.place.environment["STARLING"] = str(self.starling)
        self.sites = self.place.sites = [
            Site([name], folder / "hosts" / name, folder / f"{name}.log") for name in names]
        self.addCleanup(lambda: print(*(f"--- {site.log}\n{site.said()[-3000:]}"
                                        for site in self.sites), sep="\n"))

    def start(self, rate, hang_in_round=0):
        self.place.environment["HANG_IN_ROUND"] = str(hang_in_round)
        for site in self.sites:
            (site.folder / "hangs").unlink(missing_ok=True)
            self.place.spawn(site, site.folder / "start.sh", "--config", f"rate={rate}")
        if hang_in_round:
            self.place.wait_until(
                lambda: all((site.folder / "hangs").exists() and site.checkpoint()
                            for site in self.sites), f"round {hang_in_round}", self.sites)

    def results(self):
        return [json.loads((report / "run.json").read_text()) for report in self.place.reports()]

    def tuned_models(self):
        """From each folder, all with the same trained adapter."""
        models = [peft.PeftModel.from_pretrained(adapter_script.base_model(), report)
                  for report in self.place.reports()]
        for model in models:
            torch.testing.assert_close(model.state_dict(), models[0].state_dict(), rtol=0, atol=0)
        self.assertTrue(all(one.any() for name, one in models[0].state_dict().items()
                            if "lora_B" in name))
        return models

    def test_a_kill_a_stop_and_a_lower_rate_end_with_one_true_adapter(self):
        self.start(0.02, KILLED_IN)
        self.place.kill(self.sites)
        self.start(0.02, STOPPED_IN)
        self.assertNotIn(0, self.place.stop())
        self.assertEqual([one["stopped_by"] for one in self.results()], ["interrupted"] * 3)
        self.tuned_models()
        self.start(0.005)
        self.assertEqual(self.place.wait_for_end(), {0})

        results = self.results()
        for node, (site, result, model) in enumerate(zip(self.sites, results, self.tuned_models())):
            self.place.call("verify", site.folder / "report")
            rows = torch.stack([row["labels"] for row in adapter_script.texts(node)[1]])
            self.assertAlmostEqual(result["loss"], model(rows, labels=rows).loss.item(), places=5)
            self.assertEqual(result["result_record"], results[0]["result_record"])
            self.assertRegex((site.folder / "report/changes.txt").read_text(),
                             r"after round \d: script.config from .*0.02.* to .*0.005")
            self.assertNotIn("submitted the parameters", site.said())

            steps = [line.split() for line in (site.folder / "steps").read_text().splitlines()]
            self.assertEqual((steps[0][1], steps[-1][1]), ("0.02", "0.005"))
            by_round = collections.Counter(int(number) for number, _ in steps)
            self.assertEqual(by_round[1], STEPS, "it has begun again")
            # The rounds that never ended have spent the budget of the last ones.
            trained = sum(count >= STEPS for count in by_round.values())
            self.assertGreater(trained, STOPPED_IN)
            self.assertEqual(result["result_record"]["sites"][node]["rounds"], trained)
            self.assertLessEqual(result["privacy"]["epsilon"], 8)
            [ledger] = site.folder.glob("*.ledger")
            charges = [line.split() for line in ledger.read_text().splitlines()]
            charged = sum(int(one[3]) for one in charges
                          if one[0] == "gaussian" and float(one[2]) < 1)
            self.assertEqual(charged, len(steps) + 2 * (STEPS - 1))  # a round is charged at once


if __name__ == "__main__":
    Adapters.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(buffer=True, verbosity=2)
