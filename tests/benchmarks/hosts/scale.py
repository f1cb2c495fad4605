#!/usr/bin/env python3
"""What one of many hosts costs in a ring or in gossip: the defaults, on loopback, with TLS.

Each host has one node, a model of 650 parameters, and one second of work in a round. Bytes are
those on the loopback device, with all headers, divided by the number of hosts.
"""
import argparse
import contextlib
import os
import pathlib
import resource
import statistics
import sys
import tempfile
import time

import fleets

sys.path.append(str(pathlib.Path(__file__).parents[2] / "integration" / "healing"))
import provisioned  # noqa: E402

ESTABLISHED = "01"
FIRST_ROUND = 2  # by which the connections are made


def connections(swarm):
    """The number of established TCP connections of each host."""
    sockets = set()
    for table in pathlib.Path("/proc/self/net").glob("tcp*"):
        rows = map(str.split, table.read_text(encoding="ascii").splitlines()[1:])
        sockets |= {f"socket:[{row[9]}]" for row in rows if row[3] == ESTABLISHED}
    counts = []
    for host in swarm.hosts:
        held = set()
        for descriptor in pathlib.Path(f"/proc/{host.process.pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                held.add(os.readlink(descriptor))
        counts.append(len(held & sockets))
    return counts


def cpu_seconds(swarm):
    """Of the hosts that run, and of all children that have ended."""
    ticks = 0
    for host in swarm.hosts:
        if host.runs():
            status = pathlib.Path(f"/proc/{host.process.pid}/stat").read_text(encoding="utf-8")
            ticks += sum(map(int, status.rpartition(")")[2].split()[11:13]))
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    return ticks / os.sysconf("SC_CLK_TCK") + ended.ru_utime + ended.ru_stime


def mean_round(swarm):
    return statistics.mean(host.round for host in swarm.hosts)


def totals(swarm):
    return time.monotonic(), cpu_seconds(swarm), fleets.loopback_bytes(), mean_round(swarm)


def since(swarm, before):
    return [now - then for now, then in zip(totals(swarm), before)]


def measure(swarm):
    count, at_start = len(swarm.hosts), totals(swarm)
    swarm.start(*swarm.hosts)
    swarm.reach(FIRST_ROUND)
    seconds, cpu, _, _ = since(swarm, at_start)
    print(f"until round {FIRST_ROUND}: {seconds:.1f} s, {cpu:.1f} CPU seconds in all")
    degrees, at_first_round = connections(swarm), totals(swarm)
    print(f"connections of a host: {statistics.mean(degrees):.1f}, at most {max(degrees)}",
          flush=True)
    swarm.wait_until(lambda: swarm.round() >= swarm.rounds_max - 1, "the last round but one",
                     needing=swarm.hosts)
    seconds, cpu, sent, rounds = since(swarm, at_first_round)
    provisioned.require(rounds >= 1, "no round was left to measure: raise --rounds")
    print(f"a round: {seconds / rounds:.2f} s; for a host {sent / rounds / count / 1024:.1f} KiB "
          f"and {1000 * cpu / rounds / count:.1f} ms of CPU time", flush=True)
    swarm.wait_for_end()
    seconds, cpu, sent, _ = since(swarm, at_start)
    print(f"from the start to the end: {seconds:.1f} s, {cpu:.1f} CPU seconds in all, "
          f"{sent / count / 1024:.0f} KiB for a host")
    failed = [host for host in swarm.hosts if host.process.returncode != 0]
    provisioned.require(not failed, provisioned.statuses(failed))
    records = [host.result()["result_record"] for host in swarm.hosts]
    models = {record["model_hash"] for record in records}
    provisioned.require(len(models) == 1 and all(models), "the hosts have not agreed on a model")
    print(f"one model; each record has at least "
          f"{min(len(record['signatures']) for record in records)} of {count} signatures")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("topology", choices=("ring", "gossip"))
    parser.add_argument("hosts", type=int)
    parser.add_argument("--rounds", type=int, default=12, help="default: 12")
    parser.add_argument("--patient", action="store_true",
                        help="long time limits, for a machine that is too busy for the defaults")
    options = parser.parse_args()
    fleets.isolate()
    with tempfile.TemporaryDirectory(prefix="starling-scale-") as folder, \
            contextlib.closing(provisioned.Swarm(options.program, folder, options.topology,
                                                 options.hosts)) as swarm:
        swarm.seconds_max = 900
        swarm.plan(options.rounds)
        swarm.settings["faults"]["work"] = "1s"
        swarm.settings["data"] = {"kind": "digits", "side": 8,
                                  "samples": max(500, 5 * options.hosts)}
        if options.patient:
            swarm.settings["hosts"] = {"silence_max": "5min", "start_within": "15min",
                                       "finish_within": "5min"}
        swarm.provision()
        measure(swarm)


if __name__ == "__main__":
    main()
