#!/usr/bin/env python3
"""Large models between host processes on this machine, with signatures and mutual TLS.

Cases:
  mesh       6 hosts, mean, 35 MiB: time of a round, memory and traffic of a host
  encrypted  the same at an address that is not loopback, as between machines
  floor      what the training step, hashing and TLS alone take of such a round
  robust     16 hosts, trimmed_mean with f = 1, 8 MiB: traffic of a host
  star       memory of the root with 4 and 16 leaves, 35 MiB
  gpt        4 hosts of gpt-medium with SGD: memory of a host; needs up to 16 GiB
"""
import argparse
import dataclasses
import json
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile

import fleets
import floor
from fleets import MIB, Case

GPT_MEDIUM_PARAMETERS = 124_439_808
GLOO_ROUNDS = 15


class Benchmark:
    def __init__(self, options):
        self.options = options
        self.starling = os.path.abspath(options.starling)
        self.gloo_seconds = None
        self.mesh_seconds = None

    def report(self, case, unit, value, note=""):
        if self.options.json:
            print(json.dumps({"bench": f"hosts {case}", "unit": unit, "value": value}), flush=True)
        else:
            print(f"{case:10}{value:9.3f}  {unit}{f' ({note})' if note else ''}", flush=True)

    def report_seconds(self, case, seconds):
        self.report(case, "s per round", statistics.median(seconds),
                    f"{min(seconds):.3f} to {max(seconds):.3f}, {len(seconds)} rounds")

    def case(self, nodes, mebibytes, rounds, **more):
        return Case(nodes, fleets.perceptron(self.options.mebibytes or mebibytes),
                    self.options.rounds or rounds, overrides=tuple(self.options.set), **more)

    def measure(self, name, case):
        keep = self.options.keep and pathlib.Path(self.options.keep, name).resolve()
        return fleets.measure(self.starling, case, keep)

    def gloo(self, case):
        """Seconds of gloo's all-reduce, measured once in a run; None without PyTorch."""
        if self.options.pytorch and self.gloo_seconds is None:
            script = pathlib.Path(__file__).with_name("gloo.py")
            done = subprocess.run([self.options.pytorch, script,
                                   *map(str, (case.nodes, case.model.size_bytes, GLOO_ROUNDS))],
                                  stdout=subprocess.PIPE, text=True, check=True)
            seconds = json.loads(done.stdout)
            self.report_seconds("gloo", seconds)
            self.gloo_seconds = statistics.median(seconds)
        return self.gloo_seconds

    def peers(self, name, case):
        found = self.measure(name, case)
        size = case.model.size_bytes
        self.report_seconds(name, found.round_seconds)
        self.report(name, "models of memory", max(found.peak_bytes) / size,
                    f"the largest host, {max(found.peak_bytes) / MIB:.0f} MiB")
        self.report(name, "models sent", found.sent_bytes / size, "by a host in a round")
        return found.seconds()

    def six_hosts(self, name, address):
        case = self.case(6, 35, 10, address=address)
        seconds = self.peers(name, case)
        if baseline := self.gloo(case):
            self.report(name, "times gloo's all-reduce", seconds / baseline)
        return seconds

    def mesh(self):
        self.mesh_seconds = self.six_hosts("mesh", "127.0.0.1")

    def encrypted(self):
        if fleets.ISOLATED not in os.environ:
            raise RuntimeError("the case `encrypted` needs a network namespace")
        self.six_hosts("encrypted", fleets.REMOTE_ADDRESS)

    def floor(self):
        case = self.case(6, 35, 10)
        parts = floor.parts(self.starling, case)
        if baseline := self.gloo(case):
            parts["sockets and the sum, as in gloo"] = baseline
        for part, seconds in parts.items():
            self.report("floor", f"s for {part}", seconds)
        self.report("floor", "s in all", sum(parts.values()),
                    "" if baseline else "without sockets and the sum; see --pytorch")
        if self.mesh_seconds:
            self.report("mesh", "times the floor", self.mesh_seconds / sum(parts.values()))

    def robust(self):
        self.peers("robust", self.case(16, 8, 4, aggregation="{rule: trimmed_mean, byzantine: 1}"))

    def star(self):
        peaks = []
        for leaves in 4, 16:
            case = self.case(leaves, 35, 4, topology="star")
            found = self.measure(f"star-{leaves}", case)
            peaks.append(found.peak_bytes[0])
            self.report_seconds(f"star {leaves}", found.round_seconds)
            self.report(f"star {leaves}", "models of memory", peaks[-1] / case.model.size_bytes,
                        f"the root, {peaks[-1] / MIB:.0f} MiB")
        self.report("star", "times the root's memory, from 4 to 16 leaves", peaks[1] / peaks[0])

    def gpt(self):
        with tempfile.NamedTemporaryFile("w", suffix=".txt") as text:
            text.write(" ".join(str(number * number) for number in range(300)))
            text.flush()
            model = fleets.Model("model: {kind: gpt-medium}\n"
                                 f"data: {{kind: text, path: {text.name}, length: 16}}",
                                 4 * GPT_MEDIUM_PARAMETERS)
            self.peers("gpt", dataclasses.replace(self.case(4, 1, 3), model=model))


def main():
    cases = ["mesh", "encrypted", "floor", "robust", "star", "gpt"]
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("starling", help="the program")
    parser.add_argument("cases", nargs="+", choices=cases, metavar="CASE")
    parser.add_argument("--pytorch", metavar="PYTHON", help="a Python with PyTorch, to run gloo")
    parser.add_argument("--rounds", type=int, help="default: 10 for six hosts, else 3 or 4")
    parser.add_argument("--mebibytes", type=float, help="another size of the model, but for gpt")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE",
                        help="override a key of the swarm file")
    parser.add_argument("--keep", metavar="DIR", help="keep the hosts' files and logs there")
    parser.add_argument("--json", action="store_true", help="print a JSON object for each figure")
    options = parser.parse_args()
    fleets.isolate()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # so that the hosts end too
    benchmark = Benchmark(options)
    for case in options.cases:
        getattr(benchmark, case)()


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError, subprocess.CalledProcessError) as fault:
        sys.exit(str(fault))
