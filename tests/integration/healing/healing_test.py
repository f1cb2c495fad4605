#!/usr/bin/env python3
"""Hosts fail, return and change, in each topology, and the swarm ends with one result.

A cell is one event in one topology, on provisioned hosts in network namespaces, with TLS.
Exit status 77: namespaces cannot be made here.
"""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

from events import EVENTS
from provisioned import TOPOLOGIES, Failure, Swarm
from verdict import judge

sys.path.append(str(pathlib.Path(__file__).parents[1]))
import emulated_network  # noqa: E402

SKIPPED = 77
SHORT = [  # topology, event, whether defended
    ("hierarchical", "sigterm", False),
    ("mesh", "one_replaced", False),
    ("star", "three_die_in_turn", False),
    ("gossip", "returns", True),
    ("ring", "two_die", False),
]


def layout(topology, event, defended):
    """The number of hosts, `topology.branching`, and the hosts of the lower aggregators."""
    if topology != "hierarchical":
        return 5, None, ()
    if not defended:
        return 5, None, (1, 3)
    # Each aggregator needs three inputs, before and after the list changes.
    if event in ("added", "removed"):
        return 11 if event == "added" else 12, 4, (1, 4, 8)
    return 9, 3, (1, 3, 6)


class Cell(Swarm):
    """A swarm, and what its event tells the verdict."""

    def __init__(self, options, cleanup, topology, event, defended):
        count, branching, aggregators = layout(topology, event, defended)
        folder = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="starling-healing-"))
        network = emulated_network.Network(count + 1)  # one machine is spare
        cleanup.callback(network.close)
        super().__init__(options.program, folder, topology, count, network)
        cleanup.callback(self.close)
        self.cleanup, self.old_program, self.is_defended = cleanup, options.old, defended
        self.may_fail, self.unlisted = [], []
        self.has_earlier_defaults = self.has_waited = False
        if defended:
            self.settings["aggregation"] = {"byzantine": 1}
        if branching:
            self.settings["topology"]["branching"] = branching
        self.aggregators = aggregators
        if aggregators:
            self.entries[0]["role"] = "coordinator"
            for number in aggregators:
                self.entries[number]["role"] = "aggregator"

    def keep_logs(self, folder):
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for file in self.folder.iterdir():
            if file.suffix in (".log", ".json", ".yaml"):
                shutil.copy(file, folder)

    def last_lines(self):
        lines = []
        for host in self.hosts:
            lines += host.log.read_text(encoding="utf-8", errors="replace").splitlines()[-3:]
        return "".join(f"\n    {line}" for line in lines)


def run_cell(options, topology, event, defended):
    """Prints the verdict, and returns whether the cell holds."""
    name, begun = f"{'defended-' * defended}{topology}-{event}", time.monotonic()
    with contextlib.ExitStack() as cleanup:
        cell = Cell(options, cleanup, topology, event, defended)
        try:
            EVENTS[event](cell)
            holds, said = True, judge(cell) + ", after declared waiting" * cell.has_waited
        except (Failure, subprocess.TimeoutExpired) as failure:
            holds, said = False, f"{failure}{cell.last_lines()}"
        finally:
            if options.keep:
                cell.keep_logs(options.keep / name)
    print(f"{'ok' if holds else 'FAILED'} {name} ({time.monotonic() - begun:.0f} s): {said}",
          flush=True)
    return holds


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--short", action="store_true", help="only five chosen cells")
    parser.add_argument("--topologies", nargs="+", choices=TOPOLOGIES, default=TOPOLOGIES)
    parser.add_argument("--events", nargs="+", choices=EVENTS, metavar="EVENT",
                        help=", ".join(EVENTS))
    parser.add_argument("--defended", action="store_true", help="with aggregation.byzantine: 1")
    parser.add_argument("--jobs", type=int, default=3, help="cells at a time; default: 3")
    parser.add_argument("--keep", type=pathlib.Path, metavar="DIR", help="gets each cell's logs")
    parser.add_argument("--old", type=os.path.abspath, metavar="PROGRAM",
                        help="the release that `upgrade` begins with")
    options = parser.parse_args()
    if "upgrade" in (options.events or ()) and not options.old:
        parser.error("the event `upgrade` needs --old")
    options.events = options.events or [one for one in EVENTS if one != "upgrade" or options.old]
    return options


def main():
    options = parse_arguments()
    if why := emulated_network.possible():
        print(f"skipped: {why}")
        return SKIPPED
    cells = SHORT if options.short else [(topology, event, options.defended)
                                         for event in options.events for topology in TOPOLOGIES]
    cells = [cell for cell in cells if cell[0] in options.topologies and cell[1] in options.events]
    # Processes, because an emulated network is named after its process.
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        verdicts = [pool.submit(run_cell, options, *cell) for cell in cells]
        try:
            held = sum(verdict.result() for verdict in verdicts)
        finally:
            pool.shutdown(cancel_futures=True)
    print(f"{held} of {len(cells)} cells hold")
    return 0 if cells and held == len(cells) else 1


if __name__ == "__main__":
    sys.exit(main())
