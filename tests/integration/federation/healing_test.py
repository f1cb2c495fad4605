#!/usr/bin/env python3
"""A federation's run goes on while a site is away. Usage: healing_test.py STARLING"""
import collections
import json
import re
import signal

import consortium
from consortium import until

SITES = (*consortium.THREE, "east", "centre")
# A plan cannot emulate work, so the steps make the run outlast the start of a site.
ROUNDS, STEPS = 200, 500
ROUNDS_AWAY = 20
# Around each start of the hosts, a site may train a round that nobody uses.
COUNT_DIFFERENCE_MAX = 5


class Healing(consortium.Consortium):
    def train(self, topology, rounds):
        """The learning rate is so low that the loss falls to the end."""
        return self.submit("--minimum=4", "--set=aggregation.byzantine=1",
                           f"--set=topology.kind={topology}", f"--set=rounds.max={rounds}",
                           f"--set=strategy.local_steps={STEPS}",
                           "--set=evaluation.every=1", "--set=rounds.patience=0",
                           "--set=strategy.kind=sgd", "--set=data.validation_fraction=0",
                           "--set=strategy.learning_rate=0.00001")

    def numbers_in_log(self, site, run, pattern):
        logs = "".join(log.read_text() for log in self.folder.glob(f"{site}/runs/{run}*/log"))
        return [int(number) for number in re.findall(pattern, logs)]

    def closed(self, site, run):
        """The rounds that the site's host has evaluated. The hub hears of them later."""
        return set(self.numbers_in_log(site, run, r'"round (\d+)/\d+ +loss \d'))

    def repeated(self, run):
        """Hosts go on from their checkpoints. One that has saved more takes no part in these."""
        counts = [collections.Counter(self.numbers_in_log(site, run, r'"round (\d+)/'))
                  for site in SITES]
        return {number for count in counts for number, times in count.items() if times > 1}

    def wait_for_round(self, site, run, number):
        until(lambda: max(self.closed(site, run), default=0) >= number)

    def check_return(self, topology, away, how):
        self.found(SITES)
        run = self.train(topology, ROUNDS)
        self.wait_for_round(away, run, 4)
        self.processes[away].send_signal(how)
        self.processes[away].wait()
        self.wait_for_round("north", run, max(self.closed(away, run)) + ROUNDS_AWAY)
        self.serve(away)
        found = self.verified(run)
        self.assertEqual(found["result_signers"], sorted(SITES))
        self.assertEqual(found["figures"]["rounds"], ROUNDS)

        records = [json.loads(file.read_text())["result_record"]["sites"]
                   for file in self.folder.glob(f"*/runs/{run}*/report/run.json")]
        self.assertEqual(records, records[:1] * len(SITES))
        repeated = self.repeated(run)
        for site in records[0]:
            closed = self.closed(site["host"], run)
            self.assertEqual(len(closed) < ROUNDS - COUNT_DIFFERENCE_MAX, site["host"] == away)
            self.assertLessEqual(site["rounds"], len(closed) + COUNT_DIFFERENCE_MAX, site["host"])
            self.assertGreaterEqual(site["rounds"], len(closed - repeated) - COUNT_DIFFERENCE_MAX,
                                    site["host"])

        shorter = self.verified(self.train(topology, ROUNDS * 3 // 4))
        self.assertLess(found["figures"]["loss"], shorter["figures"]["loss"])

    def test_a_killed_site_returns_to_gossip(self):
        self.check_return("gossip", "west", signal.SIGKILL)

    def test_the_first_site_stops_and_returns_to_a_ring(self):
        self.check_return("ring", "centre", signal.SIGTERM)


if __name__ == "__main__":
    consortium.main()
