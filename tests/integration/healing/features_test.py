#!/usr/bin/env python3
"""Swarms with boards, secure sums or privacy heal too. The hosts are provisioned, on loopback.

Usage: features_test.py STARLING [UNITTEST OPTION]…
"""
import json
import re
import shutil
import signal

import swarm_case
from events import begin, bring_back, pick, reboot
from provisioned import CLASSES, STEPS
from verdict import check_result, judge


class SecureSums(swarm_case.SwarmCase):
    def secure(self, topology, count):
        swarm = self.swarm(topology, count)
        swarm.settings["secure_aggregation"] = {"enabled": True}
        return swarm

    def test_the_root_takes_over_the_sums_of_a_lost_aggregator(self):
        swarm = self.secure("hierarchical", 8)
        swarm.settings["topology"]["branching"] = 4
        swarm.entries[0]["role"] = "coordinator"
        swarm.entries[1]["role"] = swarm.entries[5]["role"] = "aggregator"
        begin(swarm, 20)
        swarm.stop(swarm.hosts[5])
        judge(swarm)
        self.assertEqual(swarm.hosts[0].result()["secure_aggregation"]["packets_rejected"], 0)
        counts = swarm_case.counts(swarm)
        self.assertAlmostEqual(counts.pop("h5"), swarm.hosts[5].round, delta=1)
        # A sum that was under way may be missing, as it is unmasked only for the same survivors.
        self.assertGreaterEqual(min(counts.values()), swarm.rounds_max - 2, counts)

    def test_a_leaf_and_then_the_root_of_a_star_stop_and_return(self):
        swarm = self.secure("star", 4)
        begin(swarm)
        for host in pick(swarm, 3, 0):
            reboot(swarm, [host], signal.SIGTERM)
        judge(swarm)
        self.assertEqual(swarm.hosts[0].result()["per_round"][-1]["accepted"], 4)

    def test_hosts_learn_only_the_totals_of_their_figures(self):
        swarm = self.secure("star", 4)
        swarm.settings["rounds"]["patience"] = 50
        begin(swarm, 8)
        swarm.wait_for_end()
        results = [host.result() for host in swarm.hosts]
        own = [one for result in results for one in result["held_out"]["members"]]
        self.assertEqual([one["name"] for one in own], [host.name for host in swarm.hosts])
        examples = sum(one["examples"] for one in own)
        for result in results:
            self.assertEqual(result["swarm_model"]["hosts"], 4)
            self.assertAlmostEqual(result["swarm_model"]["accuracy"],
                                   sum(one["right"] for one in own) / examples, places=5)
        self.assertIn("pooled_loss", results[0]["metrics"])


class Boards(swarm_case.SwarmCase):
    def test_the_root_and_then_the_gateway_stop_and_return(self):
        swarm = self.swarm("hierarchical", 4)
        swarm.entries[0]["role"], swarm.entries[1]["role"] = "gateway", "coordinator"
        swarm.settings["radio"] = {"agents": [
            {"name": "board", "port": "native", "coding": "fp16", "drift": 0}]}
        begin(swarm)
        gateway, root = pick(swarm, 0, 1)
        swarm.stop(root, how=signal.SIGTERM)
        bring_back(swarm, [root])
        swarm.stop(gateway, how=signal.SIGTERM)
        swarm.advance(2)
        bring_back(swarm, [gateway])
        judge(swarm)
        board = gateway.result()["agents"]["board"]
        self.assertEqual(board["final_models"], 1)
        self.assertGreater(board["updates"], 0)


class Privacy(swarm_case.SwarmCase):
    def read_ledger(self, swarm, host):
        """The epsilon and the steps that the host has been charged."""
        ledger, = host.folder.glob("*.ledger")
        found = json.loads(swarm.command("privacy", "ledger", ledger, "--json"))
        return found["epsilon"], sum(entry["steps"] for entry in found["entries"])

    def private(self, topology, count, **budget):
        swarm = self.swarm(topology, count)
        swarm.settings["privacy"] = budget | {
            "sample_rate": 0.16, "rows": 200,
            "classes": [f"k{label}" for label in range(CLASSES)],
            "columns": [{"name": f"x{column}", "mean": 0.25, "deviation": 0.45}
                        for column in range(CLASSES)]}
        swarm.settings["hosts"]["agree_on_model"] = True
        del swarm.settings["strategy"]["batch"]
        return swarm

    def test_a_majority_that_loses_its_ledgers_spends_its_budget_once(self):
        swarm = self.private("mesh", 3, epsilon=8, ledger="own.ledger")
        begin(swarm, 24)
        swarm.reach(12)
        lost = pick(swarm, 1, 2)
        swarm.stop(*lost)
        before = [self.read_ledger(swarm, host)[1] for host in lost]
        for host in lost:
            shutil.rmtree(host.folder / "own.ledger.signed")
            for name in "own.ledger", "checkpoint":
                (host.folder / name).unlink(missing_ok=True)
        swarm.start(*lost)
        swarm.wait_for_end()
        for host, steps in zip(lost, before):
            log = host.log.read_text(encoding="utf-8")
            recovered, = re.findall(r"(\d+) steps are charged again", log)
            self.assertGreaterEqual(int(recovered), steps)
            epsilon, total = self.read_ledger(swarm, host)
            self.assertLessEqual(total, STEPS * swarm.rounds_max)
            self.assertGreaterEqual(host.result()["result_record"]["epsilon"], epsilon - 1e-6)

    def test_epsilon_never_falls_and_covers_repeated_rounds(self):
        swarm = self.private("ring", 4, epsilon=200, noise_multiplier=1)
        begin(swarm)
        reboot(swarm, pick(swarm, 2))
        swarm.stop(*swarm.hosts)
        for host in swarm.hosts:
            (host.folder / "checkpoint").unlink()  # so that all rounds are repeated
        bring_back(swarm, swarm.hosts)
        check_result(swarm)  # a private run shares no loss
        spent = []
        for host in swarm.hosts:
            log = host.log.read_text(encoding="utf-8")
            shown = [float(one) for one in re.findall(r'"round \d+/.* epsilon (\S+)', log)]
            self.assertEqual(shown, sorted(shown), host.name)
            epsilon, steps = self.read_ledger(swarm, host)
            self.assertAlmostEqual(epsilon, shown[-1], delta=0.001)  # shown with three decimals
            # A host that joins evaluates one round without training.
            trained = len(re.findall(r'"round \d+/\d+ +loss \d', log)) - (host.starts - 1)
            self.assertGreater(steps, STEPS * swarm.rounds_max)
            self.assertGreaterEqual(steps, STEPS * trained)
            spent.append(epsilon)
        self.assertAlmostEqual(swarm.hosts[0].result()["result_record"]["epsilon"], max(spent))


if __name__ == "__main__":
    swarm_case.main()
