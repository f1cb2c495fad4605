#!/usr/bin/env python3
"""Operators forget files, flags and old checkpoints. The hosts are provisioned, on loopback.

Usage: operator_test.py STARLING [UNITTEST OPTION]…
"""
import shutil
import signal

import swarm_case
from events import begin, bring_back, pick, without
from verdict import check_result, judge


def wait_for_line(swarm, host, text):
    swarm.wait_until(lambda: text in host.log.read_text(encoding="utf-8"),
                     f"{host.name} to log `{text}`", needing=[host])


class Operator(swarm_case.SwarmCase):
    def test_an_old_checkpoint_does_not_reopen_a_finished_run(self):
        swarm = self.swarm("gossip", 3)
        swarm.settings["hosts"] = {"start_within": "3s"}
        begin(swarm, 16)
        first, second, late = swarm.hosts
        swarm.stop(late, how=signal.SIGTERM)
        swarm.wait_for_end()
        finished = first.result()["run_id"]
        swarm.start(late, first, second)
        wait_for_line(swarm, late, "this host joins their next run")
        swarm.wait_for_end()
        self.assertNotEqual(first.result()["run_id"], finished)
        self.assertEqual(late.result()["run_id"], first.result()["run_id"])
        self.assertGreater(swarm_case.counts(swarm)["h2"], 0)

    def test_a_host_gets_its_files_three_lists_late(self):
        swarm = self.swarm("gossip", 5)
        begin(swarm, 60)
        replaced, removed, late = pick(swarm, 1, 3, 4)
        added = swarm.new_host()
        swarm.entries.append({"name": added.name, "nodes": 1, "address": swarm.address(5)})
        swarm.settings["swarm"]["nodes"] += 1
        swarm.provision()
        swarm.hand_out_list(without(swarm, [late, added]))
        swarm.start(added)
        swarm.advance(2, without(swarm, [late]))

        swarm.stop(replaced)
        shutil.rmtree(replaced.folder)
        shutil.rmtree(swarm.folder / "hosts" / replaced.name)
        swarm.provision()
        swarm.provision("--remove", removed.name)
        swarm.hand_out_list(without(swarm, [late, replaced]))
        removed.is_up = False
        swarm.start(replaced)
        swarm.hand_out_list([late])
        swarm.advance(2)
        results, _ = check_result(swarm)
        for host, result in results.items():
            self.assertRegex(" ".join(result["warnings"]),
                             rf"removed sites .*: h3 \(({removed.round}|{removed.round - 1}|"
                             rf"{removed.round + 1}) rounds\)", host.name)

    def test_a_removal_is_forced_after_it_has_waited_in_vain(self):
        swarm = self.swarm("ring", 5)
        begin(swarm, 20)
        lost = pick(swarm, 2, 3, 4)
        swarm.stop(*lost)
        swarm.provision(*(f"--remove={host.name}" for host in lost))
        swarm.hand_out_list(swarm.up())
        wait_for_line(swarm, swarm.hosts[0], "run provision again with --danger-force-removal")
        swarm.command("provision", "swarm.yaml", "--tls", "--danger-force-removal")
        swarm.hand_out_list(swarm.up())
        _, counts = check_result(swarm)
        self.assertEqual(list(counts), ["h0", "h1"])

    def test_a_swarm_file_without_its_list_is_warned_of(self):
        swarm = self.swarm("ring", 3)
        begin(swarm, 90)
        earlier, added = swarm.up(), swarm.new_host()
        swarm.provision("--add", added.name, "--address", swarm.address(added.machine))
        shutil.copy(swarm.folder / "hosts" / "swarm.yaml", earlier[0].folder)
        wait_for_line(swarm, earlier[0], "this folder needs both")
        swarm.hand_out_list(earlier)
        bring_back(swarm, [added])
        judge(swarm)


if __name__ == "__main__":
    swarm_case.main()
