#!/usr/bin/env python3
"""What failures cost ten hosts whose rounds have one second of work. Needs root.

Three runs: an undisturbed one; one in which a host other than the root is killed every four
seconds and started three seconds later; and one with a polite stop and a silent death.
"""
import argparse
import contextlib
import os
import pathlib
import random
import signal
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration"))
sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration" / "healing"))
import emulated_network  # noqa: E402
import provisioned  # noqa: E402

HOSTS = 10
KILL_EVERY_SECONDS, AWAY_SECONDS = 4, 3
FIRST_ROUND = 3  # the start is not measured
CALM_ROUNDS = 15  # at the end, so that the last host to be killed can return
WINDOW_ROUNDS = 8  # over which the cost of one fault is measured


@contextlib.contextmanager
def running_swarm(options, rounds):
    with tempfile.TemporaryDirectory(prefix="starling-churn-") as folder, \
            contextlib.closing(emulated_network.Network(HOSTS)) as network, \
            contextlib.closing(provisioned.Swarm(options.program, folder, options.topology, HOSTS,
                                                 network)) as swarm:
        swarm.settings["faults"]["work"] = "1s"
        swarm.plan(rounds, hard=True)
        swarm.provision()
        swarm.start(*swarm.hosts)
        swarm.reach(FIRST_ROUND)
        yield swarm


def pass_time(swarm, until):
    swarm.wait_until(lambda: time.monotonic() >= until, "the next fault")


def median_round(swarm):
    """In gossip and rings some hosts are ahead, and a host that has just started has no round."""
    return sorted(host.round for host in swarm.hosts)[HOSTS // 2]


def measure_run(options, with_kills):
    """Prints the pace and the result. Returns the rounds a minute and the accuracy."""
    source, kills = random.Random(options.seed), 0
    with running_swarm(options, FIRST_ROUND + options.seconds + CALM_ROUNDS) as swarm:
        begun, first = time.monotonic(), median_round(swarm)
        for offset in range(0, options.seconds - AWAY_SECONDS, KILL_EVERY_SECONDS):
            pass_time(swarm, begun + offset)
            if with_kills:
                victim = source.choice(swarm.hosts[1:] if swarm.has_root else swarm.hosts)
                swarm.stop(victim)
                pass_time(swarm, begun + offset + AWAY_SECONDS)
                swarm.start(victim)
                kills += 1
        pass_time(swarm, begun + options.seconds)
        pace = 60 * (median_round(swarm) - first) / (time.monotonic() - begun)
        swarm.wait_for_end()
        failed = [host for host in swarm.hosts if host.process.returncode != 0]
        provisioned.require(not failed, provisioned.statuses(failed))
        results = [host.result() for host in swarm.hosts]
        models = {result["result_record"]["model_hash"] for result in results}
        provisioned.require(len(models) == 1, "the hosts have different models")
        accuracy = provisioned.final_figures(results[0])["accuracy"]
        print(f"{kills} kills: {pace:.1f} rounds a minute, accuracy {accuracy:.2%} "
              f"after {swarm.rounds_max} rounds", flush=True)
        return pace, accuracy


def seconds_of_window(swarm, fault=lambda: None):
    """The time from the end of a round until all hosts that are up have closed some more."""
    swarm.advance(1)
    begun, last = time.monotonic(), min(host.round for host in swarm.up()) + WINDOW_ROUNDS
    fault()
    swarm.reach(last)
    return time.monotonic() - begun


def measure_single_faults(options):
    with running_swarm(options, 1000) as swarm:
        host = swarm.hosts[HOSTS // 2]

        def lose_power():
            swarm.cut_off(host)
            swarm.stop(host)

        usual = seconds_of_window(swarm)
        polite = seconds_of_window(swarm, lambda: swarm.stop(host, how=signal.SIGTERM))
        swarm.start(host)
        swarm.advance(3)
        silent = seconds_of_window(swarm, lose_power)
    print(f"time lost, to within {2 * provisioned.POLL_SECONDS} s: {polite - usual:.1f} s to a "
          f"polite stop, {silent - usual:.1f} s to a silent death")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("topology", choices=provisioned.TOPOLOGIES)
    parser.add_argument("--seconds", type=int, default=600, help="of kills; default: 600")
    parser.add_argument("--seed", type=int, default=1, help="chooses the hosts that are killed")
    options = parser.parse_args()
    if why := emulated_network.possible():
        sys.exit(f"no network namespaces: {why}")
    usual_pace, usual_accuracy = measure_run(options, with_kills=False)
    pace, accuracy = measure_run(options, with_kills=True)
    print(f"with kills: {pace / usual_pace:.0%} of the pace, "
          f"{100 * (accuracy - usual_accuracy):+.2f} points of accuracy", flush=True)
    measure_single_faults(options)


if __name__ == "__main__":
    main()
