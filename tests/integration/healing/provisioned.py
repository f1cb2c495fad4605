"""A provisioned swarm whose hosts have one node, one table and one folder each."""
import json
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import time

import yaml

sys.path.append(str(pathlib.Path(__file__).parents[1]))
import hosts  # noqa: E402

TOPOLOGIES = ("gossip", "ring", "hierarchical", "mesh", "star")
CLASSES = 4
STEPS, BATCH = 8, 32
EASY_ROWS, HARD_ROWS = 240, 2000
POLL_SECONDS = 0.2
ROUND_LINE = re.compile(r"round +(\d+)/\d+( +loss \d)?")
WAITING_LINE = re.compile(r"hosts? (.+?): needed to (continue|start)")


class Failure(Exception):
    """The swarm has not done what it promises."""


def require(condition, otherwise):
    if not condition:
        raise Failure(otherwise)


def write_table(path, seed, hard):
    """Each class raises one column. The easy table has so little noise that the loss measures a
    model's training, whichever hosts evaluate it. In the hard one, the classes overlap, and a
    disturbance common to all columns hides them until a model has learned to cancel it."""
    source = random.Random(seed)
    rows, noise, disturbance = (HARD_ROWS, 0.35, 1.5) if hard else (EASY_ROWS, 0.08, 0)
    with open(path, "w", encoding="ascii") as table:
        print(*(f"x{column}" for column in range(CLASSES)), "label", sep=",", file=table)
        for row in range(rows):
            label, common = row % CLASSES, source.gauss(0, disturbance)
            values = ((column == label) + source.gauss(0, noise) + common * (column - 1)
                      for column in range(CLASSES))
            print(*(f"{value:.3f}" for value in values), f"k{label}", sep=",", file=table)


class Host:
    """The processes that have run under one name, and what they have logged."""

    def __init__(self, folder, number):
        self.number = self.machine = number
        self.name = f"h{number}"
        self.folder = folder / self.name
        # Outside the host's folder, so that they outlast its disk.
        self.log, self.summary = folder / f"{self.name}.log", folder / f"{self.name}.json"
        self.log.touch()
        self.process, self.starts, self.is_up = None, 0, False
        self.round = 0  # the last that the present process has closed
        self.closed, self.evaluated = set(), set()  # rounds, over all processes
        self.awaited = set()  # names
        self.lists_taken_up = 0
        self._offset = 0

    def runs(self):
        return self.process is not None and self.process.poll() is None

    def read_log(self):
        """Takes in the lines that have been completed since the last call."""
        if self.log.stat().st_size == self._offset:
            return
        with open(self.log, "rb") as log:
            log.seek(self._offset)
            text = log.read().rpartition(b"\n")
        self._offset += len(text[0]) + len(text[1])
        for line in text[0].splitlines():
            try:
                self._take(json.loads(line)["message"])
            except ValueError:  # a kill has cut it short, or the runtime has written it
                continue

    def _take(self, message):
        if found := ROUND_LINE.match(message):
            self.round = int(found[1])
            self.closed.add(self.round)
            if found[2]:
                self.evaluated.add(self.round)
        elif found := WAITING_LINE.match(message):
            self.awaited.update(re.findall(r"h\d+", found[1]))
        elif message.startswith("the new list of hosts takes effect"):
            self.lists_taken_up += 1

    def result(self):
        text = self.summary.read_text(encoding="utf-8") if self.summary.exists() else ""
        return json.loads(text or "{}")


class Swarm:
    """Hosts h0, h1, … on the machines of an emulated network, or on loopback without one.

    `settings` and `entries` are the swarm file, and may be changed until `provision`. In a star
    and a hierarchy h0 is the root.
    """

    def __init__(self, program, folder, topology, count, network=None):
        self.program, self.folder, self.network = program, pathlib.Path(folder), network
        self.topology = topology
        self.hosts = [Host(self.folder, number) for number in range(count)]
        self.entries = [{"name": host.name, "nodes": 1, "address": self.address(host.machine)}
                        for host in self.hosts]
        self.has_root = topology in ("star", "hierarchical")
        self.has_hard_task = False
        self.seconds_max = hosts.SECONDS_MAX  # of each wait
        self.settings = {
            "swarm": {"nodes": count}, "topology": {"kind": topology},
            "rounds": {}, "faults": {"work": "800ms"}, "model": {"kind": "softmax"},
            "strategy": {"kind": "sgd", "local_steps": STEPS, "batch": BATCH},
            "data": {"kind": "csv", "path": "{host}.csv", "label": "label",
                     # Without validation rows, each round is evaluated and the run has them all.
                     "validation_fraction": 0, "test_fraction": 0.2}, "hosts": {}}

    def address(self, machine):
        if self.network:
            return f"{self.network.addresses[machine]}:7600"
        return f"127.0.0.1:{hosts.free_ports(1)[0]}"

    def new_host(self):
        self.hosts.append(Host(self.folder, len(self.hosts)))
        return self.hosts[-1]

    def plan(self, rounds, hard=False):
        """Sets the length of the run, and a learning rate at which the loss falls to its end."""
        self.has_hard_task = hard
        self.settings["rounds"]["max"] = rounds
        self.settings["strategy"]["learning_rate"] = round((12 if hard else 0.15) / rounds, 6)

    @property
    def rounds_max(self):
        return self.settings["rounds"]["max"]

    def command(self, *words, program=None):
        """Runs a command in the organiser's folder, and returns its output."""
        done = subprocess.run([program or self.program, *map(str, words)], cwd=self.folder,
                              env=hosts.clean_environment(), capture_output=True, text=True,
                              timeout=self.seconds_max, check=False)
        require(done.returncode == 0, f"`starling {' '.join(map(str, words))}` ends with status "
                f"{done.returncode}: {(done.stderr or done.stdout).strip()[-500:]}")
        return done.stdout

    def provision(self, *words, program=None):
        """Writes the swarm file, and makes or updates the folders under `hosts`."""
        file = {**self.settings, "hosts": {**self.settings["hosts"], "list": self.entries}}
        (self.folder / "swarm.yaml").write_text(yaml.safe_dump(file, sort_keys=False), "utf-8")
        self.command("provision", "swarm.yaml", "--tls", *words, program=program)

    def install(self, host):
        shutil.copytree(self.folder / "hosts" / host.name, host.folder, dirs_exist_ok=True)
        write_table(host.folder / f"{host.name}.csv", host.number, self.has_hard_task)

    def hand_out_list(self, receivers):
        """Replaces the two files that running hosts watch, each in one step."""
        for host in receivers:
            for name in "swarm.yaml", "hosts.signed":
                shutil.copy(self.folder / "hosts" / name, host.folder / "incoming")
                os.replace(host.folder / "incoming", host.folder / name)

    def start(self, *which, more=(), program=None):
        for host in which:
            if not (host.folder / "start.sh").exists():
                self.install(host)
            host.read_log()
            host.round, host.is_up, host.starts = 0, True, host.starts + 1
            host.summary.unlink(missing_ok=True)
            inside = self.network.inside(host.machine) if self.network else []
            with open(host.log, "ab") as log:
                host.process = subprocess.Popen(
                    [*inside, host.folder / "start.sh", "--log", "json", "--progress", "0",
                     "--json", host.summary, *more],
                    stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log,
                    env={**hosts.clean_environment(), "STARLING": program or self.program})

    def stop(self, *which, how=signal.SIGKILL):
        for host in self.hosts:
            host.read_log()
            host.awaited.clear()
        for host in which:
            require(host.runs(), f"{host.name} has ended before it was to be stopped")
            host.process.send_signal(how)
            host.is_up = False
        self.wait_until(lambda: not any(host.runs() for host in which),
                        f"{names(which)} to end after {how.name}")

    def cut_off(self, *which):
        """Loses all packets between these hosts and the others."""
        self.network.split([host.machine for host in which],
                           [host.machine for host in self.hosts if host not in which])

    def up(self):
        return [host for host in self.hosts if host.is_up]

    def round(self):
        return max((host.round for host in self.up()), default=0)

    def wait_until(self, condition, what, needing=(), seconds=None):
        """Fails after a bound, and at once when one of the hosts in `needing` has ended."""
        deadline = time.monotonic() + (seconds or self.seconds_max)
        while True:
            ended = [host for host in needing if not host.runs()]
            for host in self.hosts:
                host.read_log()
            if condition():
                return
            require(not ended, f"{statuses(ended)} while the test waited for {what}")
            require(time.monotonic() < deadline, f"waited in vain for {what}")
            time.sleep(POLL_SECONDS)

    def reach(self, number, which=None):
        """Waits until each of the hosts has closed this round or a later one."""
        which = which or self.up()
        self.wait_until(lambda: all(host.round >= number for host in which),
                        f"round {number} at {names(which)}", needing=which)

    def advance(self, rounds, which=None):
        self.reach(self.round() + rounds, which)

    def wait_for_end(self):
        """The bound applies anew after each round."""
        while any(host.runs() for host in self.up()):
            before = self.round()
            self.wait_until(
                lambda: self.round() != before or not any(host.runs() for host in self.up()),
                f"{names(host for host in self.up() if host.runs())} to go on after round {before}")

    def undisturbed(self):
        """The figures of each round when the same swarm runs in one process."""
        for host in self.hosts:
            write_table(self.folder / f"{host.name}.csv", host.number, self.has_hard_task)
        return json.loads(self.command("run", "swarm.yaml", "--virtual-time", "--quiet", "--json",
                                       "-", "--set", "checkpoint.every=0"))["per_round"]

    def close(self):
        for host in self.hosts:
            if host.process:
                host.process.kill()
                host.process.wait()


def names(which):
    return ", ".join(host.name for host in which)


def statuses(ended):
    return ", ".join(f"{host.name} has ended with status {host.process.returncode} "
                     f"({host.result().get('stopped_by', 'no result')})" for host in ended)


def final_figures(result):
    """The pooled loss and accuracy, or the host's own if the hosts have pooled none."""
    return result["swarm_model"] if result.get("swarm_model", {}).get("hosts") else result
